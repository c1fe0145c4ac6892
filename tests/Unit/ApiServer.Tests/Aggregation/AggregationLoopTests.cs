using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Metrics;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class AggregationLoopTests
{
    private const string Name = "v1.example.com";

    private readonly FakeTimeProvider _time = new();
    private readonly InMemoryObjects _objects = new();

    /// <summary>One of them may not reach the aggregated server.</summary>
    [Fact]
    public async Task Results_of_other_API_servers_are_kept_until_the_next_check()
    {
        Register("example.com", "api", 443);
        var loop = new AggregationLoop(new AggregatedApis(), null!, _objects, _objects, null, _ => true, _time, NullLogger.Instance);

        await loop.SyncAsync(all: false, default);
        Assert.Equal("ServiceNotFound", await ReasonAsync());

        await _objects.UpdateAsync(null, APIServiceResource.Descriptor, "", Name,
            o => o.Set(o.As<APIService>().With(Availability.Passed, _time.GetUtcNow())), default);
        await loop.SyncAsync(all: false, default);
        Assert.Equal("Passed", await ReasonAsync());

        await loop.SyncAsync(all: true, default);
        Assert.Equal("ServiceNotFound", await ReasonAsync());
    }

    [Fact]
    public async Task An_outage_is_counted_once()
    {
        Register("example.com", "api", 443);
        var (apis, metrics) = (new AggregatedApis(), new MetricRegistry(includeProcess: false));
        var loop = new AggregationLoop(apis, null!, _objects, _objects, null, _ => true, _time, NullLogger.Instance);
        loop.AddMetrics(metrics);
        await loop.SyncAsync(all: true, default);
        apis.Current = [apis.Current[0] with { Availability = Availability.Passed }];
        Assert.Matches("apiservice{name=\"v1.example.com\"} 0\n", metrics.Render());

        await loop.SyncAsync(all: true, default);
        await loop.SyncAsync(all: true, default);

        Assert.Matches("apiservice{name=\"v1.example.com\"} 1\n", metrics.Render());
        Assert.Matches("apiservice_total{name=\"v1.example.com\",reason=\"ServiceNotFound\"} 1\n", metrics.Render());
    }

    [Fact]
    public async Task A_server_that_hangs_does_not_hold_up_the_results_of_others()
    {
        using var silent = new TcpListener(IPAddress.Loopback, 0);
        silent.Start();
        _objects.With("", "services",
            """{"metadata":{"namespace":"default","name":"silent"},"spec":{"type":"ExternalName","externalName":"127.0.0.1"}}""");
        Register("a.example.com", "silent", ((IPEndPoint)silent.LocalEndpoint).Port);
        Register("example.com", "api", 443);
        var apis = new AggregatedApis();
        var loop = new AggregationLoop(apis, null!, _objects, _objects, null, _ => true, _time, NullLogger.Instance);

        Task sync = loop.SyncAsync(all: false, default);
        Assert.Equal("ServiceNotFound", apis.Find("example.com", "v1")!.Availability.Reason);
        _time.Advance(TimeSpan.FromMinutes(1));
        await sync;
        Assert.Equal(["FailedDiscoveryCheck", "ServiceNotFound"], apis.Current.Select(a => a.Availability.Reason));
    }

    [Theory]
    [InlineData("10.0.0.1", 70000, "MissingEndpoints")]
    [InlineData("10.0.0.1", -1, "MissingEndpoints")]
    [InlineData("", 443, "ServiceAccessError")]
    public async Task An_invalid_endpoint_affects_only_its_own_server(string address, int port, string reason)
    {
        _objects.With("", "services", """{"metadata":{"namespace":"default","name":"bad"},"spec":{"ports":[{"port":443}]}}""");
        _objects.With("discovery.k8s.io", "endpointslices", $$"""
            {"metadata":{"namespace":"default","name":"bad","labels":{"kubernetes.io/service-name":"bad"} },
             "addressType":"IPv4","endpoints":[{"addresses":["{{address}}"]}],"ports":[{"port":{{port}} }]}
            """);
        Register("a.example.com", "bad", 443);
        Register("example.com", "api", 443);
        var apis = new AggregatedApis();

        await new AggregationLoop(apis, null!, _objects, _objects, null, _ => true, _time, NullLogger.Instance).SyncAsync(false, default);

        Assert.Equal([reason, "ServiceNotFound"], apis.Current.Select(a => a.Availability.Reason));
    }

    [Fact]
    public async Task Changing_endpoints_cause_few_checks_which_try_few_of_them()
    {
        _objects.With("", "services", """{"metadata":{"namespace":"default","name":"api"},"spec":{"ports":[{"port":443}]}}""");
        Register("example.com", "api", 443);
        var (apis, attempts) = (new AggregatedApis(), 0);
        var loop = new AggregationLoop(apis, null!, _objects, _objects, null, _ => Interlocked.Increment(ref attempts) > 0, _time,
            NullLogger.Instance);
        string endpoints = string.Join(',', Enumerable.Repeat("""{"addresses":["127.0.0.1"]}""", 2000));
        async Task<int> MoveAsync(int closedPort)
        {
            _objects.With("discovery.k8s.io", "endpointslices", $$"""
                {"metadata":{"namespace":"default","name":"{{9 - closedPort}}","labels":{"kubernetes.io/service-name":"api"} },
                 "addressType":"IPv4","endpoints":[{{endpoints}}],"ports":[{"port":{{closedPort}} }]}
                """);
            await loop.SyncAsync(all: false, default);
            Assert.Equal(Enumerable.Repeat(closedPort, 1000), apis.Current[0].Server.Endpoints.Select(e => e.Port));
            return Interlocked.Exchange(ref attempts, 0);
        }

        Assert.Equal(25, await MoveAsync(1)); // five requests
        Assert.Equal(0, await MoveAsync(2));
        _time.Advance(TimeSpan.FromSeconds(2));
        await loop.SyncAsync(all: false, default);
        Assert.Equal(25, attempts);
    }

    [Fact]
    public async Task OpenAPI_documents_are_read_again_after_an_outage()
    {
        using var authority = CertificateAuthority.Create("test-ca");
        using X509Certificate2 certificate =
            authority.Issue(new CertificateSpec { CommonName = "api", Usage = CertificateUsage.Server }).ToX509();
        string? definition = null;
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http =>
        {
            http.Response.StatusCode = definition is null ? 503 : 200;
            return http.Response.WriteAsync(http.Request.Path.StartsWithSegments("/apis")
                ? """{"groupVersion":"example.com/v1"}"""
                : $$"""{"openapi":"3","definitions":{"{{definition}}":{} } }""");
        }, certificate);
        _objects.With("", "services",
            """{"metadata":{"namespace":"default","name":"api"},"spec":{"type":"ExternalName","externalName":"127.0.0.1"}}""");
        Register("example.com", "api", backend.Address.Port);
        var apis = new AggregatedApis();
        var loop = new AggregationLoop(apis, null!, _objects, _objects, null, _ => true, _time, NullLogger.Instance);
        async Task<string> PublishedAsync(string? served)
        {
            definition = served;
            await loop.SyncAsync(all: true, default);
            return apis.Current[0].OpenApi.Definitions.Single().Key;
        }

        Assert.Equal(("old", "old", "new"), (await PublishedAsync("old"), await PublishedAsync(null), await PublishedAsync("new")));
    }

    private void Register(string group, string service, int port) => _objects.With("apiregistration.k8s.io", "apiservices", new APIService
    {
        Metadata = new ObjectMeta { Name = $"v1.{group}", Uid = group },
        Spec = new APIServiceSpec
        {
            Group = group,
            Version = "v1",
            InsecureSkipTLSVerify = true,
            Service = new ApiServiceReference { Namespace = "default", Name = service, Port = port },
        },
    });

    private async Task<string?> ReasonAsync() =>
        (await _objects.FindAsync(APIServiceResource.Descriptor, "", Name, default))!.As<APIService>().Status!.Conditions!.Single().Reason;
}
