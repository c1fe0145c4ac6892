using System.Net;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Aggregation;
using MiniKube.ControlPlane.ApiServer.Resources.ApiRegistration;
using MiniKube.Machinery.Api.Types.ApiRegistration;
using MiniKube.Machinery.Hosting.Tls;

namespace MiniKube.ApiServer.Tests.Aggregation;

public sealed class AvailabilityCheckTests : IDisposable
{
    private const string Resources = """{"groupVersion":"example.com/v1"}""";

    private readonly FakeTimeProvider _time = new();
    private readonly X509Certificate2 _certificate;

    public AvailabilityCheckTests()
    {
        using var authority = CertificateAuthority.Create("test-ca");
        _certificate = authority.Issue(new CertificateSpec { CommonName = "api", Usage = CertificateUsage.Server }).ToX509();
    }

    public void Dispose() => _certificate.Dispose();

    [Theory]
    [InlineData(4, true)]
    [InlineData(5, false)]
    public async Task A_server_is_available_if_it_answers_one_of_five_requests(int failures, bool isAvailable)
    {
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http =>
        {
            http.Response.StatusCode = Interlocked.Decrement(ref failures) >= 0 ? 429 : 200;
            return http.Response.WriteAsync(Resources);
        }, _certificate);
        Assert.Equal(isAvailable, (await CheckAsync(Api(backend))).Availability.IsAvailable);
    }

    [Theory]
    [InlineData("""{"name":"pods/container_network_receive_packets","kind":"MetricValueList","verbs":["get"]}""", 50_000, true)]
    [InlineData("{}", 2_000_001, false)]
    public async Task A_server_can_have_many_metrics_but_not_any_number_of_values(string entry, int count, bool isAvailable)
    {
        string list = $$"""{"groupVersion":"example.com/v1","resources":[{{string.Join(',', Enumerable.Repeat(entry, count))}}]}""";
        await using LoopbackServer backend = await LoopbackServer.StartAsync(
            http => http.Response.WriteAsync(http.Request.Path.StartsWithSegments("/apis") ? list : "{}"), _certificate);
        Assert.Equal(isAvailable, (await CheckAsync(Api(backend))).Availability.IsAvailable);
    }

    [Fact]
    public async Task An_unchanged_response_is_recognized_without_keeping_it()
    {
        await using LoopbackServer backend =
            await LoopbackServer.StartAsync(http => http.Response.WriteAsync(Resources.PadRight(1000)), _certificate);
        AggregatedApi api = await CheckAsync(Api(backend));
        Assert.Same(api.Resources, (await CheckAsync(api)).Resources);
        Assert.Equal(32, api.ResourceListHash.Length);
    }

    [Fact]
    public async Task The_message_does_not_quote_a_whole_response()
    {
        await using LoopbackServer backend =
            await LoopbackServer.StartAsync(http => http.Response.WriteAsync(new string('n', 100_000)), _certificate);
        Assert.InRange((await CheckAsync(Api(backend))).Availability.Message.Length, 1, 2000);
    }

    [Fact]
    public async Task A_request_that_hangs_is_followed_by_another()
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http =>
            arrived.TrySetResult() ? Task.Delay(Timeout.Infinite, http.RequestAborted) : http.Response.WriteAsync(Resources), _certificate);
        Task<AggregatedApi> check = CheckAsync(Api(backend));
        await arrived.Task;
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Availability.Passed, (await check).Availability);
    }

    [Fact]
    public async Task An_endpoint_that_has_been_removed_gets_no_more_requests()
    {
        int requests = 0;
        await using LoopbackServer next = await LoopbackServer.StartAsync(http => http.Response.WriteAsync(Resources), _certificate);
        await using LoopbackServer old = await LoopbackServer.StartAsync(http =>
        {
            Interlocked.Increment(ref requests);
            return http.Response.WriteAsync(Resources);
        }, _certificate);
        AggregatedApi api = await CheckAsync(Api(old));
        int before = requests;
        api.Server.Endpoints = Api(next).Server.Endpoints;
        Assert.Equal((Availability.Passed, before), ((await CheckAsync(api)).Availability, requests));
    }

    [Fact]
    public async Task OpenAPI_documents_that_were_missing_are_requested_again()
    {
        string openApi = "{}";
        await using LoopbackServer backend = await LoopbackServer.StartAsync(
            http => http.Response.WriteAsync(http.Request.Path.StartsWithSegments("/openapi") ? openApi : Resources), _certificate);
        AggregatedApi api = await CheckAsync(Api(backend));
        Assert.Equal((Availability.Passed, null), (api.Availability, api.OpenApi.V3));
        openApi = """{"openapi":"3.0.0"}""";
        Assert.NotNull((await CheckAsync(api)).OpenApi.V3);
    }

    [Fact]
    public async Task Unchanged_OpenAPI_documents_change_nothing()
    {
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http => http.Response.WriteAsync(
            http.Request.Path.StartsWithSegments("/apis") ? Resources : """{"openapi":"3","definitions":{"a":{}}}"""), _certificate);
        AggregatedApi api = await CheckAsync(Api(backend));
        Assert.Equal(api.OpenApi, await AggregatedOpenApi.ReadAsync(api, _time.GetUtcNow(), default));
    }

    [Fact]
    public void The_size_limit_of_an_OpenAPI_document_applies_to_its_encoded_form()
    {
        byte[] document = [.. "{\"definitions\":{\"a\":{\"description\":\""u8, .. Enumerable.Repeat((byte)'<', 800_000), .. "\"}}}"u8];
        Assert.Equal("it is larger than 4 MiB when encoded", AggregatedOpenApi.ReadV2(document, "/apis/example.com/v1").Problem);
    }

    [Theory]
    [InlineData("/openapi/v2")]
    [InlineData("/openapi/v3")]
    public async Task An_OpenAPI_document_is_kept_after_a_failure_and_requested_again(string path)
    {
        var (name, fails) = ("old", false);
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http =>
        {
            http.Response.StatusCode = fails && http.Request.Path.StartsWithSegments(path) ? 503 : 200;
            return http.Response.WriteAsync(
                http.Request.Path.StartsWithSegments("/apis") ? Resources : $$"""{"openapi":"3","definitions":{"{{name}}":{} } }""");
        }, _certificate);
        AggregatedApi api = await CheckAsync(Api(backend));

        (name, fails) = ("newer", true);
        api = await new AvailabilityCheck(_time).RunAsync(api, readsOpenApi: true, default);
        Assert.Equal("old", Published());

        fails = false;
        _time.Advance(TimeSpan.FromSeconds(30));
        api = await CheckAsync(api);
        Assert.Equal("newer", Published());
        Assert.Equal(api, await CheckAsync(api));

        string? Published() => (path == "/openapi/v2" ? api.OpenApi.Definitions : JsonNode.Parse(api.OpenApi.V3)!["definitions"]!)
            .AsObject().SingleOrDefault().Key;
    }

    [Theory]
    [InlineData(403, 1)]
    [InlineData(429, 6)]
    [InlineData(503, 6)]
    public async Task Only_temporary_failures_of_OpenAPI_are_retried_and_less_and_less_often(int status, int expected)
    {
        int requests = 0;
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http =>
        {
            if (http.Request.Path == "/openapi/v2")
            {
                Interlocked.Increment(ref requests);
                http.Response.StatusCode = status;
            }
            return http.Response.WriteAsync(http.Request.Path.StartsWithSegments("/apis") ? Resources : """{"openapi":"3"}""");
        }, _certificate);
        AggregatedApi api = Api(backend);

        for (int check = 0; check < 20; check++)
        {
            api = await CheckAsync(api);
            _time.Advance(TimeSpan.FromSeconds(30));
        }

        Assert.Equal(expected, requests);
    }

    [Fact]
    public async Task A_server_is_checked_and_its_documents_are_read_through_a_slow_link()
    {
        await using LoopbackServer backend = await LoopbackServer.StartAsync(http => http.Response.WriteAsync(
            http.Request.Path.StartsWithSegments("/apis") ? Resources : """{"openapi":"3","definitions":{"a":{}}}"""), _certificate);
        await using var link = SlowLink.To(backend.Address);
        AggregatedApi api = Api(backend);
        api.Server.Endpoints = [new DnsEndPoint("127.0.0.1", link.Port)];

        api = await CheckAsync(api);

        Assert.Equal((Availability.Passed, "a"), (api.Availability, api.OpenApi.Definitions.Single().Key));
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Fact]
    public async Task The_download_of_an_OpenAPI_document_may_outlast_a_check()
    {
        var arrived = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var released = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using LoopbackServer backend = await LoopbackServer.StartAsync(async http =>
        {
            if (http.Request.Path == "/openapi/v2")
            {
                arrived.SetResult(); // fails a second download
                await released.Task;
            }
            await http.Response.WriteAsync(http.Request.Path.StartsWithSegments("/apis") ? Resources : """{"definitions":{"a":{}}}""");
        }, _certificate);
        Task<AggregatedApi> check = CheckAsync(Api(backend));
        await arrived.Task;

        _time.Advance(TimeSpan.FromSeconds(20));
        AggregatedApi api = await check;
        released.SetResult();

        Assert.Equal(Availability.Passed, api.Availability);
        Assert.Equal("a", (await CheckAsync(api)).OpenApi.Definitions.Single().Key);
    }

    private Task<AggregatedApi> CheckAsync(AggregatedApi api) => new AvailabilityCheck(_time).RunAsync(api, readsOpenApi: false, default);

    private static AggregatedApi Api(LoopbackServer backend)
    {
        var service = new ApiServiceReference { Namespace = "default", Name = "api", Port = 443 };
        var spec = new APIServiceSpec { Group = "example.com", Version = "v1", Service = service, InsecureSkipTLSVerify = true };
        DnsEndPoint endpoint = new(backend.Address.Host, backend.Address.Port);
        return new AggregatedApi("", "v1.example.com", spec, new ServerConnection(spec, null, _ => true) { Endpoints = [endpoint] });
    }
}
