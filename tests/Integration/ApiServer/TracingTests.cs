using System.Diagnostics;
using System.Net;
using System.Text.Json.Nodes;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.Integration.Tests.Parts;
using MiniKube.Machinery.Hosting.Options;
using MiniKube.Machinery.Hosting.Tracing;

namespace MiniKube.Integration.Tests.ApiServer;

public sealed class TracingTests
{
    private const string Head = "apiVersion: apiserver.config.k8s.io/v1\nkind: TracingConfiguration\n";
    private const string TraceId = "0af7651916cd43dd8448eb211c80319c", CallerId = "b7ad6b7169203331";

    /// <summary>.NET makes its default proxy from <c>HTTP_PROXY</c>. This one applies only to the collector, not to other tests.</summary>
    [Fact]
    public async Task A_local_collector_is_not_reached_through_the_proxy()
    {
        await using var collector = await OtlpCollector.StartAsync();
        await using var proxy = await OtlpCollector.StartAsync();
        var before = HttpClient.DefaultProxy;
        HttpClient.DefaultProxy = new WebProxy(proxy.Endpoint, false, [$"^(?!http://{collector.Endpoint}$)"]);
        try
        {
            using var span = new Activity("step").Start();
            using var output = new OtlpOutput("test", new Uri($"http://{collector.Endpoint}"));
            Assert.True(output.Send([span]));
            Assert.Equal("step", Assert.Single(collector.Spans).Name);
        }
        finally
        {
            HttpClient.DefaultProxy = before;
        }
    }

    [Fact]
    public async Task Spans_are_exported_through_a_slow_link()
    {
        await using var collector = await OtlpCollector.StartAsync();
        var address = new Uri($"http://{collector.Endpoint}");
        await using var link = SlowLink.To(address);
        using var span = new Activity("step").Start();
        using var output = new OtlpOutput("test", link.Through(address));

        Assert.True(await Task.Run(() => output.Send([span]) && output.Send([span])));
        Assert.Equal(["step", "step"], collector.Spans.Select(s => s.Name));
        Assert.NotEqual(0, link.SplitReplies);
    }

    [Fact]
    [Trait("Part", "long")]
    public async Task Sampled_requests_of_administrators_are_exported_and_no_step_quotes_a_Secret()
    {
        using var folder = new TemporaryFolder();
        await using var collector = await OtlpCollector.StartAsync();
        await using var etcd = await EtcdProcess.StartAsync();
        await File.WriteAllTextAsync(folder["tracing.yaml"], $"{Head}endpoint: {collector.Endpoint}");
        await using (var server = await RunningApiServer.StartAsync(etcd.Address, o => o with
        {
            TracingConfigFile = folder["tracing.yaml"],
            Tracing = new TracingFlags { File = folder["steps"] },
            Authorization = new AuthorizationOptions { Modes = [AuthorizationOptions.AlwaysAllow] },
        }))
        {
            await SendRequestsAsync(server);
            using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(5));
            while (!collector.Spans.Any(span => span.Name == "list")) await Task.Delay(50, patience.Token);
        }

        var (recorded, exported) = (await File.ReadAllTextAsync(folder["steps"]), string.Concat(collector.Spans.Select(span => span.Text)));
        var requests = collector.Spans.Where(span => span.Parent == CallerId).ToList();
        Assert.Equal(["create", "create", "list"], requests.Select(span => span.Name).Order());
        Assert.All(collector.Spans, span => Assert.Equal(TraceId, span.Trace));
        Assert.Equal(
            ["authentication", "authorization", "priority and fairness", "mutating admission", "validation",
                "validating admission", "storage"],
            collector.Spans.Where(span => span.Parent == requests.Single(r => r.Text.Contains("default/good", StringComparison.Ordinal)).Id)
                .Select(span => span.Name));
        Assert.Matches("(?s)service.name.{1,16}apiserver", exported);
        Assert.DoesNotMatch("hunter2|aHVudGVyMg", recorded + exported);
        Assert.Equal(["ConfigMap default/not-sampled", "Secret default/good", "ConfigMap default/of-a-tenant"],
            TraceFile.Read(folder["steps"]).Where(step => step.Wrote is not null).Select(step => step.Subject));
    }

    [Fact]
    [Trait("Part", "long")]
    public async Task A_trace_says_that_a_pod_waits_for_its_claim_and_which_devices_a_claim_has()
    {
        const string Claims = "/apis/resource.k8s.io/v1/namespaces/default/resourceclaims", Core = "/api/v1/namespaces/default";
        using var folder = new TemporaryFolder();
        await using var etcd = await EtcdProcess.StartAsync();
        await using (var server = await RunningApiServer.StartAsync(etcd.Address,
            o => o with { Tracing = new() { File = folder["steps"] } }))
        {
            await server.SendAsync(HttpMethod.Post, $"{Core}/serviceaccounts", JsonNode.Parse("""{"metadata":{"name":"default"}}"""));
            await server.SendAsync(HttpMethod.Post, $"{Core}/pods", JsonNode.Parse("""
                {"metadata":{"name":"web"},
                 "spec":{"containers":[{"name":"c","image":"i"}],"resourceClaims":[{"name":"c","resourceClaimTemplateName":"gpus"}]}}
                """));
            var claim = (await server.SendAsync(HttpMethod.Post, Claims, JsonNode.Parse("""
                {"metadata":{"name":"c"},"spec":{"devices":{"requests":[{"name":"r","exactly":{"deviceClassName":"gpu"}}]}}}
                """))).Body;
            claim["status"] = JsonNode.Parse("""
                {"allocation":{"devices":{"results":[{"request":"r","driver":"d","pool":"p","device":"gpu-0"}]}},
                 "reservedFor":[{"resource":"pods","name":"web","uid":"u"}]}
                """);
            await server.SendAsync(HttpMethod.Put, $"{Claims}/c/status", claim);
        }

        var steps = TraceFile.Read(folder["steps"]).ToList();
        Assert.Contains("a ResourceClaim from the template gpus", steps.Select(step => step.Pending?.What));
        Assert.Contains("The claim has gpu-0 of d/p, and is reserved for web.", steps.SelectMany(step => step.Details));
    }

    [Theory]
    [InlineData(Head + "samplingRatePerMillion: 1000001", "samplingRatePerMillion: Invalid value: 1000001")]
    [InlineData(Head + "endpoint: https://localhost:4317", "endpoint: Invalid value")]
    [InlineData(Head + "rate: 1", "unknown or unsupported field \"rate\"")]
    [InlineData("kind: Pod", "expected TracingConfiguration")]
    public async Task A_mistake_in_the_configuration_is_refused_by_name(string yaml, string message)
    {
        using var folder = new TemporaryFolder();
        await File.WriteAllTextAsync(folder["tracing.yaml"], yaml);

        var refusal = await Assert.ThrowsAsync<ConfigurationException>(
            () => RunningApiServer.StartInProcessAsync("http://127.0.0.1:1", o => o with { TracingConfigFile = folder["tracing.yaml"] }));

        Assert.StartsWith($"--tracing-config-file {folder["tracing.yaml"]}: {message}", refusal.Message, StringComparison.Ordinal);
    }

    private static async Task SendRequestsAsync(RunningApiServer server)
    {
        const string Secrets = "/api/v1/namespaces/default/secrets";
        await server.CreateConfigMapAsync("not-sampled");
        server.Http.DefaultRequestHeaders.Add("traceparent", $"00-{TraceId}-{CallerId}-01");
        var good = await server.SendAsync(HttpMethod.Post, Secrets,
            JsonNode.Parse("""{"metadata":{"name":"good"},"stringData":{"a":"hunter2"}}"""));
        var bad = await server.SendAsync(HttpMethod.Post, Secrets,
            JsonNode.Parse("""{"metadata":{"name":"bad"},"stringData":{"hunter2!":"a"}}"""));
        Assert.Equal(201, good.Code);
        Assert.Null(good.Body["metadata"]!["annotations"]);
        Assert.Contains("hunter2", bad.Body.ToJsonString(), StringComparison.Ordinal);
        await server.GetAsync(Secrets);
        server.Impersonate("alice");
        await server.CreateConfigMapAsync("of-a-tenant");
    }
}
