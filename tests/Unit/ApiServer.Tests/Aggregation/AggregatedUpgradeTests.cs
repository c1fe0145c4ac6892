using System.Net;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.ControlPlane.ApiServer.Http.Pipeline;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.ControlPlane.ApiServer.Storage;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;
using Yarp.ReverseProxy.Forwarder;

namespace MiniKube.ApiServer.Tests.Aggregation;

/// <summary>A client cannot lift the time limit of a request by asking for an upgrade. Only the aggregated server can.</summary>
public sealed class AggregatedUpgradeTests : IDisposable
{
    private const string Target = "/apis/example.com/v1/things";

    private readonly FakeTimeProvider _time = new();
    private readonly ServerLifetime _lifetime = new();
    private readonly ServiceProvider _services = new ServiceCollection().AddLogging().AddHttpForwarder().BuildServiceProvider();

    public void Dispose()
    {
        _lifetime.Dispose();
        _services.Dispose();
    }

    [Fact]
    public Task A_request_that_is_not_upgraded_times_out() => AskAsync(
        async http =>
        {
            _time.Advance(TimeSpan.FromMinutes(2));
            await http.Response.WriteAsync("too late");
        },
        response => Task.Run(() => Assert.Equal(HttpStatusCode.GatewayTimeout, response.StatusCode)));

    [Fact]
    public Task An_upgraded_connection_has_no_time_limit() => AskAsync(
        async http =>
        {
            http.Response.Headers.Upgrade = "SPDY/3.1";
            await using Stream stream = await http.Features.GetRequiredFeature<IHttpUpgradeFeature>().UpgradeAsync();
            byte[] echo = new byte[1];
            await stream.ReadExactlyAsync(echo);
            await stream.WriteAsync(echo);
        },
        async response =>
        {
            await using Stream stream = await response.Content.ReadAsStreamAsync();
            _time.Advance(TimeSpan.FromMinutes(2));
            await stream.WriteAsync("x"u8.ToArray());
            using var reader = new StreamReader(stream);
            Assert.Equal("x", await reader.ReadToEndAsync());
        });

    private async Task AskAsync(RequestDelegate server, Func<HttpResponseMessage, Task> check)
    {
        using var authority = CertificateAuthority.Create("test-ca");
        using X509Certificate2 certificate =
            authority.Issue(new CertificateSpec { CommonName = "api", Usage = CertificateUsage.Server }).ToX509();
        await using LoopbackServer backend = await LoopbackServer.StartAsync(server, certificate);
        ResourceRequests requests = RequestsFor(backend);
        Handler stages = requests.Stages(_time);
        Assert.True(RequestInfo.TryParse(Target, out RequestInfo info));
        await using LoopbackServer proxy = await LoopbackServer.StartAsync(async http =>
        {
            Assert.True(requests.IsAggregatedUpgrade(http.Request));
            var trace = new RequestTrace(_time);
            if (await Record.ExceptionAsync(() => stages.HandleAsync(http, info, Requests.User("a", "system:masters"), trace)) is { } e)
                http.Response.StatusCode = (e as StatusException)?.Code ?? 500;
        });
        using var client = new HttpMessageInvoker(new SocketsHttpHandler());
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(proxy.Address, Target))
        {
            Headers = { { "Connection", "Upgrade" }, { "Upgrade", "SPDY/3.1" } },
        };
        using HttpResponseMessage response = await client.SendAsync(request, default);
        await check(response);
    }

    private ResourceRequests RequestsFor(LoopbackServer backend)
    {
        var service = new ApiServiceReference { Namespace = "default", Name = "api", Port = 443 };
        var spec = new APIServiceSpec { Group = "example.com", Version = "v1", Service = service, InsecureSkipTLSVerify = true };
        var server = new ServerConnection(spec, null, _ => true) { Endpoints = [new(backend.Address.Host, backend.Address.Port)] };
        var apis = new AggregatedApis { Current = [new("", "v1.example.com", spec, server) { Availability = Availability.Passed }] };
        var (objects, seats) = (new InMemoryObjects(), new SeatDispatcher(_time));
        var flows = new FlowConfiguration(() => null, () => null, seats, new FlowMetrics(new MetricRegistry()),
            new FlowStatus(objects, objects, _time, NullLogger.Instance), 600);
        return new ResourceRequests(new ServedResources(null!, ResourceTable.All),
            new AggregatedRequests(apis, _services.GetRequiredService<IHttpForwarder>(), _lifetime, _ => false, _time), new Everybody(),
            null!, new FlowGate(flows, seats, _time), null!, new ServerReach(_time, objects, objects, _services));
    }

    private sealed class Everybody : IAuthorizer
    {
        public ValueTask<AuthorizationDecision> AuthorizeAsync(AuthorizationAttributes attributes, CancellationToken cancellationToken) =>
            ValueTask.FromResult(AuthorizationDecision.Allow());
    }
}
