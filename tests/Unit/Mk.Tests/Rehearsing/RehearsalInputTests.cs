using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Rehearsing;
using MiniKube.Cli.Mk.Resources;
using MiniKube.Fakes;
using MiniKube.Machinery.Cluster.Simulated;

namespace MiniKube.Mk.Tests.Rehearsing;

public sealed class RehearsalInputTests : IDisposable
{
    private const string Pod = """
        {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p", "namespace": "shop", "labels": {"env": "live"}, "annotations": {
          "kubectl.kubernetes.io/last-applied-configuration": "hunter2", "example.com/password": "hunter2",
          "volume.beta.kubernetes.io/mount-options": "hunter2", "nginx.ingress.kubernetes.io/snippet": "hunter2"}},
         "spec": {"nodeName": "n0", "fromTheFuture": 1, "volumes": [{"name": "v", "secret": {"secretName": "hunter2"}}],
          "containers": [{"name": "c", "command": ["hunter2"], "args": ["hunter2"], "env": [{"name": "A", "value": "hunter2"}],
           "livenessProbe": {"exec": {"command": ["hunter2"]}}}]},
         "status": {"containerStatuses": [{"name": "c", "state": {"terminated": {"message": "hunter2"}}}]}}
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-rehearsal-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("{\"kind\": \"List\", \"items\": [{\"kind\":", "is cut off or malformed")]
    [InlineData("apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Node\n  metadata:\n    name: a\n", "is cut off")]
    [InlineData(Pod, "has no nodes")]
    [InlineData("", "has no nodes")]
    [InlineData("{apiVersion: v1, kind: Node, metadata: {name: a}}", "has no pods")]
    [InlineData("NAME STATUS", "not an object of Kubernetes")]
    [InlineData("{apiVersion: v1, kind: Node, metadata: {name: a}, spec: {taints: 7}}", "Node a: ")]
    [InlineData("{apiVersion: v1, kind: Pod, metadata: {name: a}}", "without a valid name or namespace")]
    public void A_bad_dump_is_refused(string text, string message) =>
        Assert.Contains(message, Assert.Throws<CommandException>(() => Read(text)).Message, StringComparison.Ordinal);

    [Fact]
    public void The_copy_has_no_passwords_and_reads_itself_with_what_it_lacks()
    {
        var copy = Read(Node(0) + Pod + """{"apiVersion": "v1", "kind": "Secret", "metadata": {"name": "hunter2"}}""");
        copy.Unread.Add("PodDisruptionBudget");

        var again = Read(copy.Text());

        Assert.DoesNotContain("hunter2", copy.Text(), StringComparison.Ordinal);
        Assert.Contains("\"env\":\"live\"", copy.Text(), StringComparison.Ordinal);
        Assert.Contains("Fields that Kubernetes 1.37 lacks are ignored: Pod \"spec.fromTheFuture\".", copy.Notes());
        Assert.Equal(copy.Text(), again.Text());
        Assert.Contains("The copy lacks poddisruptionbudgets.policy, so drains are not judged.", again.Notes());
        Assert.Equal(copy.Notes().SkipLast(1), again.Notes());
    }

    [Fact]
    public void A_dump_lacks_the_kinds_that_its_objects_imply()
    {
        var copy = Read(Node(0) + Pod + """
            {"apiVersion": "apps/v1", "kind": "Deployment", "metadata": {"name": "web", "namespace": "shop"}}
            {"apiVersion": "v1", "kind": "PersistentVolume", "metadata": {"name": "v"}, "spec": {"csi": {"driver": "d"}}}
            """);

        Assert.Equal(["CSINode", "Namespace", "ReplicaSet"], copy.Unread.Except(ClusterCopy.WebhookKinds));
        Assert.DoesNotContain(copy.Objects, line => line.Contains("Deployment", StringComparison.Ordinal));
    }

    [Fact]
    public void A_report_stays_until_the_next_one_is_ready()
    {
        var files = new RehearsalFiles(_folder, null);
        files.Write(new RehearsalReport("dump", [], [], []));

        files.Check();

        Assert.True(File.Exists(files.Json) && File.Exists(files.Page));
    }

    [Fact]
    public void The_folder_of_cluster_info_lacks_kinds_and_an_old_version_of_a_budget_is_read()
    {
        Directory.CreateDirectory($"{_folder}/kube-system/p");
        File.WriteAllText($"{_folder}/nodes.json", """{"kind": "NodeList", "apiVersion": "v1", "items": [{"metadata": {"name": "n0"}}]}""");
        File.WriteAllText($"{_folder}/kube-system/pods.json", Pod);
        File.WriteAllText($"{_folder}/kube-system/p/logs.txt", "not YAML: [");
        File.WriteAllText($"{_folder}/old.yaml",
            "{apiVersion: policy/v1beta1, kind: PodDisruptionBudget, metadata: {name: b, namespace: shop}}");

        var copy = CopyReader.Read([_folder]);

        Assert.Contains("StatefulSet", copy.Unread);
        Assert.DoesNotContain("PodDisruptionBudget", copy.Unread);
        Assert.Contains(copy.Objects, line => line.Contains("\"policy/v1\"", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_live_cluster_is_listed_in_pages()
    {
        await using var api = await FakeApi.StartAsync();
        api.Handler = (http, _) => (http.Request.Path.Value, (string?)http.Request.Query["continue"]) switch
        {
            ("/api/v1/nodes", null) => FakeApi.JsonAsync(http, $$"""{"metadata": {"continue": "more"}, "items": [{{Node(0)}}]}"""),
            ("/api/v1/nodes", "more") => FakeApi.JsonAsync(http, $$"""{"metadata": {}, "items": [{{Node(1)}}]}"""),
            ("/api/v1/pods", _) => FakeApi.JsonAsync(http, $$"""{"items": [{{Pod}}]}"""),
            ("/api/v1/resourcequotas", _) => FakeApi.StatusAsync(http, 403, "Forbidden", "forbidden"),
            _ => FakeApi.JsonAsync(http, """{"items": []}"""),
        };
        await using var session = new ApiSession(api.Client(), "default");

        var copy = await CopyReader.ListAsync(session, CancellationToken.None);

        Assert.Equal(2, copy.Nodes.Count);
        Assert.Equal(["ResourceQuota"], copy.Unread);
    }

    [Theory]
    [InlineData("n7", "\"n7\" is neither a node nor a label of one; the nodes are n0, n1")]
    [InlineData("zone=c", "neither a node nor a label")]
    [InlineData("a=(", "--lose: ")]
    public void An_unknown_node_is_refused(string loss, string message) => Assert.Contains(message,
        Assert.Throws<CommandException>(() => FaultPlan.For(Read(Node(0) + Node(1) + Pod), [loss], drains: false, [])).Message,
        StringComparison.Ordinal);

    [Fact]
    public void A_sample_of_the_nodes_is_said_and_zones_are_lost_whole()
    {
        List<string> notes = [];

        var faults = FaultPlan.For(Read(string.Concat(Enumerable.Range(0, 300).Select(Node)) + Pod), [], drains: false, notes);

        Assert.StartsWith("Only 200 of 300 nodes", Assert.Single(notes), StringComparison.Ordinal);
        Assert.Equal((402, 200), (faults.Count, faults.Count(fault => fault.IsDrain)));
        Assert.Equal(150, faults.Single(fault => fault.Name == "losing zone z1").Nodes.Count);
    }

    [Fact]
    public void A_file_of_the_user_is_never_replaced()
    {
        var dump = $"{_folder}/report.json";
        File.WriteAllText(dump, Read(Node(0) + Pod).Text());

        Assert.Throws<CommandException>(new RehearsalFiles(_folder, null).Check);
        Assert.Throws<CommandException>(new RehearsalFiles($"{_folder}/out", $"{_folder}/dump.yaml").Check);

        Assert.True(File.Exists(dump));
    }

    [Fact]
    public void One_weakness_is_one_finding_and_text_stays_text()
    {
        const string Name = "Pod <img src=x>\e[2J\nforged";
        var verdict = new WorkloadVerdict(Name, Harm.Outage, 1, 1, "down a while") { Weakness = "w", Reason = Name, Advice = Name };
        var worse = verdict with { Harm = Harm.Down, After = 0, Summary = "down" };

        var report = new RehearsalReport(Name, [Name], [new(Name, [verdict]), new("second", [worse])], [Name]);

        Assert.Equal(worse, Assert.Single(report.Findings).Worst);
        Assert.DoesNotMatch("\e|\nforged", new RehearsalText(report).Text());
        Assert.DoesNotContain("<img", new RehearsalPage(report).Text(), StringComparison.Ordinal);
    }

    private static string Node(int n) => $$"""
        {"apiVersion": "v1", "kind": "Node", "metadata": {"name": "n{{n}}", "labels": {"topology.kubernetes.io/zone": "z{{n % 2}}"} },
         "status": {"conditions": [{"type": "Ready", "status": "True"}]} }
        """;

    private ClusterCopy Read(string text)
    {
        File.WriteAllText($"{_folder}/dump.yaml", text);
        return CopyReader.Read([$"{_folder}/dump.yaml"]);
    }
}
