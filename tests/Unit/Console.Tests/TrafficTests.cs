using System.Net.Http.Headers;
using MiniKube.Addons.Console.Traffic;
using MiniKube.Addons.Console.Watching;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Discovery;
using EndpointPort = MiniKube.Machinery.Api.Types.Discovery.EndpointPort;

namespace MiniKube.Console.Tests;

public sealed class TrafficTests
{
    [Theory]
    [InlineData("10.89.0.11", "10.89.0.11")]
    [InlineData("[::1]:80", "")]
    [InlineData("127.1", "")]
    [InlineData("169.254.169.254", "")]
    public void A_node_cannot_send_the_console_to_its_own_machine(string reported, string used) => Assert.Equal(used,
        NodeView.Of(new Node { Status = new NodeStatus { Addresses = [new NodeAddress { Type = "InternalIP", Address = reported }] } })
            .Address);

    [Fact]
    public async Task The_charset_that_a_node_names_is_ignored()
    {
        using var http = new HttpClient(new UnknownCharset());
        Assert.Equal("text", await TrafficFeed.ReadAsync(http, "10.89.0.11", default));
    }

    [Fact]
    public void The_connections_of_all_nodes_are_added_and_new_counters_left_out()
    {
        static Dictionary<(string, string), double> Read(params (string Node, string Endpoint, string Count)[] series) => series
            .SelectMany(s => TrafficFeed.Counts(s.Node,
                $"# TYPE\nmk_proxy_endpoint_connections_total{{endpoint=\"{s.Endpoint}\"}} {s.Count}\n"))
            .ToDictionary();
        var before = Read(("n1", "a:80", "10"), ("n2", "a:80", "5"), ("n1", "reset:80", "90"), ("n1", "bad:80", "1"));
        var now = Read(("n1", "a:80", "14"), ("n2", "a:80", "7"), ("n3", "a:80", "900"), ("n1", "reset:80", "2"), ("n1", "bad:80", "NaN"));
        Assert.Equal(new Dictionary<string, double> { ["a:80"] = 3 }, TrafficFeed.Rates(before, now, TimeSpan.FromSeconds(2)));
    }

    [Fact]
    public void Requests_that_fail_now_and_then_are_one_failure()
    {
        var record = new ClientRecord("Writes");
        var entries = "..x.x..x......x"
            .Select((c, i) => record.Add(new Outcome(DateTimeOffset.UnixEpoch.AddSeconds(i), 0, c == 'x' ? "503" : null)));
        Assert.Equal([(2, "Writes fail: 503"), (8, "Writes succeed again after 6 s; 3 failed"), (14, "Writes fail: 503")],
            entries.OfType<TimelineEntry>().Select(e => (e.Time.Second, e.Text)));
    }

    [Fact]
    public void Services_are_shown_with_their_endpoints_and_those_of_the_system_last()
    {
        static Service Of(string ns, string name, int? nodePort = null, bool hasSelector = true) => new()
        {
            Metadata = new ObjectMeta { Namespace = ns, Name = name },
            Spec = new ServiceSpec
            {
                Selector = hasSelector ? new Dictionary<string, string> { ["app"] = name } : null,
                Ports = [new ServicePort { Protocol = "TCP", NodePort = nodePort }],
            },
        };
        var slice = new EndpointSlice
        {
            Metadata = new ObjectMeta
            {
                Namespace = "shop",
                Labels = new Dictionary<string, string> { ["kubernetes.io/service-name"] = "web" },
            },
            Ports = [new EndpointPort { Port = 8080 }],
            Endpoints = [new Endpoint { Addresses = ["10.244.1.2"], TargetRef = new ObjectReference { Name = "web-1" } }],
        };
        var shown = ServiceView.Drawn(ServiceView.AllOf(
            [Of("kube-system", "dns"), Of("shop", "db"), Of("shop", "web", 30080), Of("default", "kubernetes", hasSelector: false)],
            [slice]));
        Assert.Equal(["shop/web", "shop/db", "kube-system/dns"], shown.Select(s => s.Key));
        var endpoint = Assert.Single(shown.SelectMany(s => s.Endpoints));
        Assert.Equal(("shop/web-1", "10.244.1.2:8080"), (endpoint.Pod, endpoint.Addresses.Single()));
    }

    private sealed class UnknownCharset : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            Task.FromResult(new HttpResponseMessage { Content = new StringContent("text", new MediaTypeHeaderValue("text/plain", "x")) });
    }
}
