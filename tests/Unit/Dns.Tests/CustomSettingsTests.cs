using System.Net;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using MiniKube.Addons.Dns.Custom;
using MiniKube.Addons.Dns.Forwarding;
using MiniKube.Addons.Dns.Records;
using MiniKube.Addons.Dns.Serving;
using MiniKube.Addons.Dns.Wire;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Hosting.Metrics;

namespace MiniKube.Dns.Tests;

/// <summary>Each name server answers with its own address. That of the node is 192.0.2.1.</summary>
public sealed class CustomSettingsTests : INameServerClient, IDisposable
{
    private const string Api = "kubernetes.default.svc.cluster.local";
    private const string Hosts = "hosts {\n 10.1.1.1 NAS.test nas2.test # the disks\n fallthrough\n}";
    private const string Wildcard = "template IN A apps.test {\n match ^web\n answer \"{{ .Name }} 60 IN A 10.2.2.2\"\n fallthrough\n}";

    private readonly FakeTimeProvider _time = new();
    private readonly MetricRegistry _registry = new();
    private readonly Forwarder _forwarder;
    private readonly QueryHandler _handler;
    private CustomSettings _settings = CustomSettings.None;
    private int _forwarded;

    public CustomSettingsTests()
    {
        _forwarder = new Forwarder([IPEndPoint.Parse("192.0.2.1:53")], this, _time, NullLogger.Instance);
        var metrics = new DnsMetrics(_registry, 53);
        metrics.Observe(_forwarder);
        var node = new Node { Status = new() { Addresses = [new() { Address = "10.5.5.5" }] } };
        _handler = new QueryHandler(() => SmallCluster.Records, _forwarder, metrics, _time)
        {
            Settings = () => _settings,
            Nodes = new NodeNames(name => name == "m1" ? node : null),
        };
    }

    public void Dispose() => _forwarder.Dispose();

    [Theory]
    [InlineData("rewrite name api.test " + Api, "api.test", "10.96.0.1")]
    [InlineData("rewrite name api.test " + Api, "x.api.test", "192.0.2.1")]
    [InlineData("rewrite name suffix .test .default.svc.cluster.local answer auto", "dual.test", "10.96.0.7")]
    [InlineData("rewrite name suffix .test .default.svc.cluster.local", "none.test", "NXDomain")]
    [InlineData("rewrite name prefix old- dual.", "old-default.svc.cluster.local", "10.96.0.7")]
    [InlineData("rewrite stop {\n name regex (.*)\\.test\\.$ {1}.default.svc.cluster.local\n answer auto\n}", "dual.test", "10.96.0.7")]
    [InlineData("rewrite continue name substring box nas\nrewrite name nas.test " + Api, "box.test", "10.96.0.1")]
    [InlineData("rewrite name substring box ..", "box.test", "ServFail")]
    [InlineData("rewrite name a.test b.corp\nforward corp 192.0.2.7", "a.test", "192.0.2.7")]
    [InlineData("rewrite name www.example.com " + Api, "site.shop.svc.cluster.local", "www.example.com 10.96.0.1")]
    [InlineData("rewrite name www.example.com site.shop.svc.cluster.local", "www.example.com", "ServFail")]
    [InlineData("forward . 192.0.2.7 {\n except corp\n}", "a.test", "192.0.2.7")]
    [InlineData("forward . 192.0.2.7 {\n except corp\n}", "a.corp", "192.0.2.1")]
    [InlineData("forward . 192.0.2.7 {\n policy sequential\n health_check 5s\n max_fails 2\n}", "a.test", "192.0.2.7")]
    [InlineData("log . {\n class error\n}\nloadbalance round_robin", Api, "10.96.0.1")]
    [InlineData("cache 30 {\n disable success cluster.local\n}\nrewrite type ANY HINFO", Api, "10.96.0.1")]
    [InlineData("", "m1", "10.5.5.5")]
    [InlineData("", "m2", "192.0.2.1")]
    [InlineData("hosts {\n 10.1.1.1 m1\n fallthrough\n}", "m1", "10.1.1.1")]
    [InlineData(Hosts, "nas.test", "10.1.1.1")]
    [InlineData(Hosts, "nas.test", "", RecordType.AAAA)]
    [InlineData(Hosts, Api, "10.96.0.1")]
    [InlineData("hosts /etc/coredns/custom/names test", "4.4.4.10.in-addr.arpa", "file.test", RecordType.PTR)]
    [InlineData(Wildcard, "web1.apps.test", "10.2.2.2")]
    [InlineData(Wildcard, "db.apps.test", "192.0.2.1")]
    [InlineData("template ANY AAAA {\n rcode NXDOMAIN\n}", "a.test", "NXDomain", RecordType.AAAA)]
    public async Task Overrides_change_the_answers(string text, string name, string expected, RecordType type = RecordType.A)
    {
        Use("a.override", text);
        Assert.Equal(expected, await AskAsync(name, type));
    }

    [Theory]
    [InlineData("a.corp", "192.0.2.7")]
    [InlineData("a.lab.corp", "192.0.2.8")]
    [InlineData("a.far.svc.cluster.local", "192.0.2.8")]
    [InlineData("1.0.9.10.in-addr.arpa", "192.0.2.8")]
    [InlineData("acorp", "192.0.2.1")]
    [InlineData(Api, "10.96.0.1")]
    public async Task The_longest_stub_domain_answers_even_if_another_answer_was_cached(string name, string expected)
    {
        await AskAsync(name);
        Use("a.server", "corp:53 local {\r\n errors\r\n cache 30\r\n forward . 192.0.2.7:5353\r\n}\r\n"
            + "lab.corp far.svc.cluster.local 10.9.0.0/16 { forward . 192.0.2.8 }");
        Assert.Equal(expected, await AskAsync(name));
    }

    [Theory]
    [InlineData("a.override", "log\nautopath @kubernetes", "a.override, line 2: \"autopath @kubernetes\" is not supported")]
    [InlineData("a.override", "rewrite class CH IN", "is not supported")]
    [InlineData("a.override", "rewrite name regex (a {1}", "Invalid pattern")]
    [InlineData("a.override", "rewrite name regex (a) {2}", "refers to a group")]
    [InlineData("a.override", "rewrite name a..b c", "not a valid name")]
    [InlineData("a.override", "hosts {\n 10.1.1 a\n}", "line 2: \"10.1.1\" is not an IP address")]
    [InlineData("a.override", "hosts {\n 10.1.1.1 a\n}", "needs \"fallthrough\"")]
    [InlineData("a.override", "hosts /etc/other", "cannot read /etc/other")]
    [InlineData("a.override", "forward . https://192.0.2.7", "not an IP address")]
    [InlineData("a.override", "}", "unexpected")]
    [InlineData("a.server", "corp {\n log", "\"}\" is missing")]
    [InlineData("a.server", "corp:54 { log }", "is not supported")]
    [InlineData("a.server", ".:53 { log }", "already defined")]
    [InlineData("a.server", "corp { log }\ncorp. { log }", "already defined")]
    public void What_cannot_be_honoured_is_named(string key, string text, string error) =>
        Assert.Contains(error, Assert.Throws<FormatException>(() => Use(key, text)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_cache_keeps_responses_as_long_as_it_is_told_and_is_measured()
    {
        Use("a.override", "cache 5");
        for (var i = 0; i < 3; i++, _time.Advance(TimeSpan.FromSeconds(3))) await AskAsync("a.test");

        Assert.Equal(2, _forwarded);
        var lines = _registry.Render().Split('\n');
        Assert.Contains("coredns_cache_hits_total{type=\"success\"} 1", lines);
        Assert.Contains("coredns_cache_misses_total{type=\"success\"} 2", lines);
        Assert.Equal(("72", "120"), (Value("coredns_dns_request_size_bytes_sum"), Value("coredns_dns_response_size_bytes_sum")));

        string Value(string name) => lines.Single(line => line.StartsWith(name, StringComparison.Ordinal)).Split(' ')[^1];
    }

    [Theory]
    [InlineData("cache 5 {\n success 100 20\n}", 1)]
    [InlineData("cache 20 {\n success 100 5\n}", 2)]
    [InlineData("cache 20 {\n disable success\n}", 2)]
    public async Task The_block_of_a_cache_overrides_its_time(string text, int forwarded)
    {
        Use("a.override", text);
        await AskAsync("a.test");
        _time.Advance(TimeSpan.FromSeconds(10));
        await AskAsync("a.test");
        Assert.Equal(forwarded, _forwarded);
    }

    Task<byte[]> INameServerClient.AskAsync(IPEndPoint server, Query query, CancellationToken cancellationToken)
    {
        _forwarded++;
        var answer = new Answer(ResponseCode.NoError, [DnsRecord.Address(query.Name, server.Address)]);
        return Task.FromResult(ResponseWriter.Write(query, answer, 30, 512));
    }

    private void Use(string key, string text) => _settings =
        CustomSettings.Parse(new Dictionary<string, string> { [key] = text, ["names"] = "10.4.4.4 file.test" }, "cluster.local");

    private async Task<string> AskAsync(string name, RecordType type = RecordType.A)
    {
        var query = Packets.Query(name, type);
        var response = (await _handler.AnswerAsync(query, IPAddress.Loopback, isUdp: true, default))!;
        Assert.True(ResponseReader.IsAnswerTo(response, Packets.Id, query.AsSpan(Query.HeaderSize)));
        var answer = ResponseReader.AnswerOf(response, query.Length - Query.HeaderSize, 100);
        Assert.All(answer.Records.Take(1), first => Assert.Equal(name, first.Name));
        return answer.Code == ResponseCode.NoError ? string.Join(' ', answer.Records.Select(SmallCluster.Text)) : $"{answer.Code}";
    }
}
