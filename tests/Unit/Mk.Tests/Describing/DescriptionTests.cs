using System.Text.Json.Nodes;
using MiniKube.Cli.Mk.Describing;
using MiniKube.Machinery.Api.Records;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Mk.Tests.Describing;

[Collection(ApiCommandTests.Collection)]
public sealed class DescriptionTests : RecordedCommandTests
{
    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");

    public DescriptionTests() => UseZone("UTC");

    public static TheoryData<string> Files => [.. Recordings("Describing")];

    public override ValueTask DisposeAsync()
    {
        UseZone(_zone);
        return base.DisposeAsync();
    }

    [Theory]
    [MemberData(nameof(Files))]
    public async Task An_object_is_described_as_kubectl_describes_it(string file)
    {
        var sections = Sections("Describing", file);
        var line = CommandLines(sections).Single();
        var item = JsonNode.Parse(sections[line.Split(' ')[2]])!;
        Serve($"{item["apiVersion"]}".Split('/') is [var group, _] ? group : "", $"{item["kind"]}", sections, path => path switch
        {
            "/api/v1/namespaces/default/services/absent" => "services \"absent\" not found",
            "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/bare" => "leases.coordination.k8s.io \"bare\" not found",
            _ => null,
        });
        Assert.Equal(sections[line], await PrintedAsync(line));
    }

    [Fact]
    public async Task Times_are_in_the_local_time_zone()
    {
        UseZone("Europe/Berlin");
        ServeKind("batch", "CronJob",
            new() { ["a"] = """{"metadata": {"name": "a"}, "status": {"lastScheduleTime": "2026-01-01T00:00:00Z"}}""" });
        Assert.Contains("Thu, 01 Jan 2026 01:00:00 +0100", await PrintedAsync("describe cronjob a"), StringComparison.Ordinal);
    }

    [Fact]
    public void Events_have_their_container_and_their_repetitions()
    {
        var events = ApiJson.FromDocument<EventList>(JsonNode.Parse("""
            {"items": [
              {"type": "Warning", "reason": "BackOff", "message": "again\n", "source": {"component": "kubelet"}, "count": 3,
               "firstTimestamp": "2026-01-01T00:00:00Z", "lastTimestamp": "2026-01-01T00:30:00Z",
               "involvedObject": {"fieldPath": "spec.containers{web}"}},
              {"type": "Normal", "reason": "Series", "message": "new", "reportingComponent": "scheduler",
               "eventTime": "2026-01-01T00:10:00.000000Z", "series": {"count": 2, "lastObservedTime": "2026-01-01T00:40:00.000000Z"}},
              {"type": "Normal", "reason": "Bare", "message": "no time"}]}
            """)!).Items;
        Assert.Equal(
            """
            Events:
              Type     Reason   Age                From       Message
              ----     ------   ----               ----       -------
              Normal   Series   20m (x2 over 50m)  scheduler  new
              Normal   Bare     <unknown>                     no time
              Warning  BackOff  30m (x3 over 60m)  kubelet    spec.containers{web}: again

            """,
            new TabbedText().Events(events, new DateTimeOffset(2026, 1, 1, 1, 0, 0, TimeSpan.Zero)).ToString());
    }

    [Fact]
    public async Task The_events_of_a_static_pod_are_found_by_the_uid_that_the_kubelet_knows()
    {
        const string Pod = """{"metadata": {"name": "etcd", "uid": "mirror", "annotations": {"kubernetes.io/config.mirror": "static"}}}""";
        ServeKind("", "Pod", new() { ["etcd"] = Pod });
        await PrintedAsync("describe pod etcd");
        var selector = Uri.UnescapeDataString(Api.Requests.Last().Path.Split("fieldSelector=")[1].Split('&')[0]);
        Assert.Equal("static", FieldSelector.Parse(selector).RequiredValue("involvedObject.uid"));
    }

    [Theory]
    [InlineData("", "Node", "Pods: not authorized\nEvents: <none>\n")]
    [InlineData("", "Service", "Endpoints: <none>")]
    [InlineData("apps", "ReplicaSet", "Pods Status: error in fetching pods: denied")]
    [InlineData("apps", "Deployment", "Tolerations: <none>\nEvents: <none>\n")]
    public async Task A_user_who_may_read_only_the_object_gets_its_description(string group, string kind, string expected)
    {
        ServeKind(group, kind, new() { ["a"] = """{"metadata": {"name": "a", "namespace": "default"}, "spec": {"ports": [{}]}}""" });
        var allowed = Api.Handler;
        Api.Handler = (http, body) => http.Request.Path.Value!.Split('/')[^1] is "api" or "apis" or "a"
            ? allowed(http, body)
            : FakeApi.StatusAsync(http, 403, "Forbidden", "denied");
        var (exitCode, output, _) = await RunAsync("describe", kind, "a");
        Assert.Equal(0, exitCode);
        Assert.Contains(expected, string.Join(' ', output.Split(' ', StringSplitOptions.RemoveEmptyEntries)), StringComparison.Ordinal);
    }

    private static void UseZone(string? name)
    {
        Environment.SetEnvironmentVariable("TZ", name);
        TimeZoneInfo.ClearCachedData();
    }
}
