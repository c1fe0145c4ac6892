using System.Text;
using System.Text.Json.Nodes;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands.Verbs;
using MiniKube.Cli.Mk.Commands.Verbs.Changing;
using MiniKube.Cli.Mk.Commands.Verbs.Creating;
using MiniKube.Cli.Mk.Commands.Verbs.Forwarding;
using MiniKube.Cli.Mk.Printing;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Types.Batch;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Api.Types.Metrics;

namespace MiniKube.Mk.Tests;

/// <summary>The pure parts of <c>expose</c>, <c>autoscale</c>, <c>set image</c>, <c>create job</c>, <c>port-forward</c>, <c>top</c> and
/// <c>events</c>.</summary>
public sealed class DailyVerbTests
{
    private static readonly Pod Web = Read<Pod>("""
        {"metadata": {"name": "web"}, "spec": {"initContainers": [{"name": "setup", "image": "new"}], "containers": [
          {"name": "web", "image": "old", "ports": [{"name": "http", "containerPort": 8080}, {"containerPort": 53, "protocol": "UDP"}]},
          {"name": "side", "image": "old"}]}}
        """);

    private static readonly Service Front =
        Read<Service>("""{"metadata": {"name": "front"}, "spec": {"ports": [{"name": "www", "port": 80, "targetPort": "http"}]}}""");

    [Theory]
    [InlineData("5000", false, 5000, 5000)]
    [InlineData("http", false, 8080, 8080)]
    [InlineData(":http", false, 0, 8080)]
    [InlineData("80", true, 80, 8080)]
    [InlineData("www", true, 80, 8080)]
    [InlineData("9000:www", true, 9000, 8080)]
    public void Ports_are_translated_to_those_of_the_pod(string text, bool ofService, int local, int remote) =>
        Assert.Equal(new PortPair(local, remote), PortPair.Parse(text, Web, ofService ? Front : null));

    [Theory]
    [InlineData("53", false, "UDP protocol is not supported for 53")]
    [InlineData("80:", false, "remote port cannot be empty")]
    [InlineData("0", false, "remote port must be > 0")]
    [InlineData("www", false, "Pod 'web' does not have a named port 'www'")]
    [InlineData("8080", true, "Service front does not have a service port 8080")]
    public void Other_ports_are_refused(string text, bool ofService, string message) =>
        Assert.Equal(message, Assert.Throws<CommandException>(() => PortPair.Parse(text, Web, ofService ? Front : null)).Message);

    [Fact]
    public void A_port_with_two_protocols_is_exposed_twice()
    {
        var service = new ExposedService("dns", KeyValues.Labels("a=b"), [53, 80]) { Protocols = p => p == 53 ? ["UDP", "TCP"] : [] };
        Assert.Equal(["port-1-udp UDP 53", "port-1-tcp TCP 53", "port-2 TCP 80"],
            ApiJson.FromDocument<Service>(service.ToJson()).Spec!.Ports!.Select(p => $"{p.Name} {p.Protocol} {p.TargetPort}"));
    }

    [Theory]
    [InlineData("cpu", "70%", """{"type":"Utilization","averageUtilization":70}""")]
    [InlineData("cpu", "500", """{"type":"AverageValue","averageValue":"500m"}""")]
    [InlineData("memory", "1024", """{"type":"AverageValue","averageValue":"1Gi"}""")]
    [InlineData("memory", "2G", """{"type":"AverageValue","averageValue":"2G"}""")]
    public void A_target_is_a_percentage_or_a_quantity(string resource, string text, string target) =>
        Assert.Equal(target, AutoscaleCommand.Metric(resource, text)["resource"]!["target"]!.ToJsonString());

    [Fact]
    public void A_job_from_a_cron_job_has_its_template_and_belongs_to_it()
    {
        var owner = Read<CronJob>("""
            {"metadata": {"name": "nightly", "uid": "7"},
             "spec": {"jobTemplate": {"metadata": {"labels": {"a": "b"}, "annotations": {"c": "d"}}, "spec": {"backoffLimit": 2}}}}
            """);
        var expected = JsonNode.Parse("""
            {"apiVersion": "batch/v1", "kind": "Job", "spec": {"backoffLimit": 2}, "metadata": {"name": "once", "labels": {"a": "b"},
             "annotations": {"c": "d", "cronjob.kubernetes.io/instantiate": "manual"},
             "ownerReferences": [{"apiVersion": "batch/v1", "kind": "CronJob", "name": "nightly", "uid": "7", "controller": true}]}}
            """)!;
        Assert.Equal(PrettyJson.Format(expected), PrettyJson.Format(Jobs.JobOf(owner, "once")));
    }

    [Fact]
    public void Nodes_are_shown_with_percentages_or_as_unknown()
    {
        NodeMetrics[] metrics =
            [Read<NodeMetrics>("""{"metadata": {"name": "b"}, "usage": {"cpu": "500000001n", "memory": "1049600Ki"}}""")];
        Node[] nodes =
        [
            Read<Node>("""{"metadata": {"name": "a"}}"""),
            Read<Node>("""{"metadata": {"name": "b"}, "status": {"allocatable": {"cpu": "2", "memory": "2Gi"}}}"""),
        ];
        Assert.Equal(
            ["NAME CPU(cores) CPU(%) MEMORY(bytes) MEMORY(%)", "b 501m 25% 1025Mi 50%", "a <unknown> <unknown> <unknown> <unknown>"],
            Rows(new UsageTable(null, withHeader: true).Nodes(metrics, nodes, ofCapacity: false)));
    }

    [Fact]
    public void Pods_are_sorted_by_the_sum_of_their_containers()
    {
        PodMetrics[] metrics =
        [
            Read<PodMetrics>("""{"metadata": {"name": "a"}, "containers": [{"name": "x", "usage": {"cpu": "3m", "memory": "1Mi"}}]}"""),
            Read<PodMetrics>("""{"metadata": {"name": "b"}, "containers": [{"usage": {"cpu": "2m"}}, {"usage": {"cpu": "2m"}}]}"""),
        ];
        Assert.Equal(["b 4m 0Mi", "a 3m 1Mi", "________ ________", "7m 1Mi"],
            Rows(new UsageTable("cpu", withHeader: false).Pods(metrics, withNamespace: false, withContainers: false, withSum: true)));
    }

    [Theory]
    [InlineData("{}", "<unknown>")]
    [InlineData("""{"firstTimestamp": "1970-01-01T00:00:00Z", "lastTimestamp": "1970-01-01T00:04:55Z", "count": 3}""", "5s (x3 over 5m)")]
    [InlineData("""{"eventTime": "1970-01-01T00:04:00.000000Z"}""", "60s")]
    public void An_event_tells_when_and_how_often_it_was_seen(string item, string text) =>
        Assert.Equal(text, EventsCommand.LastSeen(Read<Event>(item), DateTimeOffset.UnixEpoch.AddMinutes(5)));

    private static T Read<T>(string json) => ApiJson.Deserialize<T>(Encoding.UTF8.GetBytes(json));

    private static IEnumerable<string> Rows(string table) =>
        table.TrimEnd().Split('\n').Select(row => string.Join(' ', row.Split(' ', StringSplitOptions.RemoveEmptyEntries)));
}
