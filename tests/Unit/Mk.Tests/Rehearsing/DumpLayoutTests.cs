using System.Text;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Rehearsing;

namespace MiniKube.Mk.Tests.Rehearsing;

public sealed class DumpLayoutTests : DumpSamples
{
    private const string NoWebhooks = "The copy has no webhook configurations, so the verdicts assume no webhooks.";
    private const string LogStart = "==== START logs for container c of pod shop/p ====\n";
    private const string LogEnd = "==== END logs for container c of pod shop/p ====\n";

    [Fact]
    public void Appended_outputs_are_all_read()
    {
        var text = YamlList("List", Pod("a")) + YamlList("List", Node, Pod("b")) + Pod("c") + "\n" + YamlList("PodList", Pod("d"));

        Assert.Equal(["shop/a", "shop/b", "shop/c", "shop/d"], Read(Write("dump", text)).Placements.Keys);
        Assert.Equal(4, Read(Write("dump", [0xFF, 0xFE, .. Encoding.Unicode.GetBytes(text.ReplaceLineEndings("\r\n"))])).Placements.Count);
        AssertRefused(Write("dump", $"apiVersion: v1\nitems:\n- {Pod("z")}\n{text}"), "is cut off");
    }

    [Theory]
    [InlineData(false, 0)]
    [InlineData(true, 0)]
    [InlineData(false, 65_500)]
    [InlineData(true, 300_000)]
    public void The_logs_of_cluster_info_are_left_out(bool isYaml, int lengthOfLastLine)
    {
        var log = $"{LogStart}level: info: [\n{Pod("logged")}\n{new string('x', lengthOfLastLine)}{LogEnd}";
        string Part(string item) => isYaml ? YamlList("List", item) : $"{item}\n";
        var text = Part(Node) + Part(Pod("a")) + log + log + Part(Pod("b"));

        var copy = Read(Write("dump.txt", text + "Cluster info dumped to standard output\n"));

        Assert.Equal(["shop/a", "shop/b"], copy.Placements.Keys);
        Assert.Contains("PodDisruptionBudget", copy.Unread);
    }

    [Fact]
    public void Nodes_whose_names_are_masked_are_refused() => AssertRefused(
        Write("dump.json", """{"apiVersion": "v1", "kind": "Node", "metadata": {"name": "***HIDDEN***"}}"""), "masks the names of nodes");

    [Fact]
    public void A_dump_that_ends_in_a_log_is_read_as_far_as_it_goes()
    {
        var copy = Read(Write("dump.txt", $"{Node}\n{Pod("a")}\n{LogStart}started\n"));

        Assert.Equal(["shop/a"], copy.Placements.Keys);
        Assert.Contains(copy.Notes(), note => note.Contains("ends in the log of a container", StringComparison.Ordinal));
    }

    [Fact]
    public void Unrelated_files_are_counted()
    {
        Write("all.txt", Node + Pod("p") + Secret);
        Write("version.json", """{"major": "1"}""");
        Write("notes.yaml", "not YAML: [");
        Write("secrets.yaml", YamlList("SecretList", Secret));
        Write("p/current.log", Pod("logged"));
        Write("picture.png", [0x89, 0, 1]);

        var copy = Read(Folder);

        Assert.Equal(["shop/p"], copy.Placements.Keys);
        Assert.Contains("Skipped, because a rehearsal does not need them: 5 files and 1 object of other kinds.", copy.Notes());
        Assert.DoesNotContain("hunter2", copy.Text(), StringComparison.Ordinal);
    }

    [Fact]
    public void An_object_is_found_after_one_of_another_kind()
    {
        Write("all.yaml", $"apiVersion: v1\nkind: Secret\n---\n  {Node}\n--- {Pod("p")}\n");

        Assert.Single(Read(Folder).Placements);
    }

    [Theory]
    [InlineData("more.json", """{"kind": "List", "items": [{"kind": "Pod", "meta""")]
    [InlineData("more.yaml", "apiVersion: v1\nitems:\n- apiVersion: v1\n  kind: Pod\n")]
    [InlineData("more.yaml", "apiVersion: v1\nitems:\n- kind: Pod\nkind: PodL")]
    [InlineData("pods.yaml", "apiVersion: v1\nitems:\n- metadata:\n    name: a\n")]
    [InlineData("cluster-resources/pods/shop.json", """[{"metadata": {""")]
    public void A_file_of_a_copied_kind_that_is_cut_off_is_refused(string name, string text)
    {
        Write("all.json", Node + Pod("p"));
        Write(name, text);

        AssertRefused(Folder, $"{name} is cut off");
    }

    [Theory]
    [InlineData("pods.json", "")]
    [InlineData("more.json", """{"items": [{"kind": "ConfigMap"}, {"kind": "Pod", "meta""")]
    [InlineData("more.json", """{"apiVersion": "v1", "ite""")]
    [InlineData("more.yaml", "apiVersion: v1\nkind: Secret\napiVersion: v1\nitems:\n- kind: Pod\n")]
    [InlineData("web.yaml", "{apiVersion: apps/v1, kind: Deployment, metadata: {name: web}}")]
    [InlineData("chart.yaml", "kind: Deployment\n{{- include \"labels\" . }}\n")]
    public void A_file_that_may_belong_in_the_copy_is_named(string name, string text)
    {
        Write("all.json", Node + Pod("p"));
        Write(name, text);

        Assert.Contains(Read(Folder).Notes(), note => note.EndsWith($"/{name}.", StringComparison.Ordinal));
    }

    [Fact]
    public void A_must_gather_has_its_pods_in_lists_and_in_single_files()
    {
        var copy = Read(Write("must-gather.tar.gz", Gzip(Tar(
            ("image/cluster-scoped-resources/core/nodes/n0.yaml", Bytes(Node)),
            ("image/namespaces/shop/core/pods.yaml", Bytes(YamlList("PodList", Pod("a")))),
            ("image/namespaces/shop/policy/poddisruptionbudgets.yaml",
                Bytes("---\napiVersion: policy/v1\nitems: null\nkind: PodDisruptionBudgetList\n")),
            ("image/namespaces/shop/pods/a/a.yaml", Bytes(Pod("a"))),
            ("image/namespaces/shop/pods/late/late.yaml", Bytes(Pod("late")))))));

        Assert.Equal(["shop/a", "shop/late"], copy.Placements.Keys);
        Assert.DoesNotContain("PodDisruptionBudget", copy.Unread);
        Assert.Contains("StatefulSet", copy.Unread);
        Assert.Contains(copy.Notes(), note => note.StartsWith("A must-gather may have only some", StringComparison.Ordinal));
    }

    [Fact]
    public void The_items_of_a_support_bundle_take_their_kind_from_their_path()
    {
        const string Item = """{"metadata": {"name": "x", "namespace": "services"}}""";
        Write("cluster-resources/nodes.json", """[{"metadata": {"name": "n0"}}]""");
        Write("cluster-resources/pods/services.json", $$"""{"metadata": {}, "items": [{{Item}}]}""");
        Write("cluster-resources/pod-disruption-budgets/services.json", $"[{Item}]");
        Write("cluster-resources/pvcs/services.json", $"[{Item}]");
        Write("cluster-resources/events/services.json", $"[{Item}]");
        Write("cluster-resources/jobs/services.json", "null");
        Write("cluster-resources/nodes-errors.json", "null");
        Write("cluster-resources/pvs-errors.json", """["forbidden"]""");
        Write("cluster-resources/pods-errors.json", """{"vault": "forbidden"}""");
        Write("cluster-resources/image-pull-secrets/services/s.json", """{"registry": "hunter2"}""");

        var copy = Read(Folder);

        Assert.Equal(4, copy.Objects.Count());
        Assert.True(copy.Has("PodDisruptionBudget") && copy.Has("PersistentVolumeClaim"));
        Assert.Equal(["DaemonSet", "Namespace", "PersistentVolume", "StatefulSet"], copy.Unread.Except(ClusterCopy.WebhookKinds));
        Assert.Contains(copy.Notes(), note => note.StartsWith("The support bundle lacks some pods", StringComparison.Ordinal));
        Assert.DoesNotContain("hunter2", copy.Text(), StringComparison.Ordinal);
    }

    [Fact]
    public void Webhooks_are_copied_before_pods_and_without_their_secrets()
    {
        var copy = Read(Write("dump", Node + Pod("p") + """
            {"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration", "metadata": {"name": "w"},
             "webhooks": [{"name": "a.b.c", "failurePolicy": "Fail", "matchConditions": [{"name": "m", "expression": "true"}],
               "clientConfig": {"caBundle": "hunter22", "url": "https://me:hunter2@hook.invalid:8443/hunter2?t=hunter2"}}]}
            """));

        Assert.Matches("(?s)\"https://hook.invalid:8443\".*\"Pod\"", copy.Text());
        Assert.Contains("\"expression\":\"true\"", copy.Text(), StringComparison.Ordinal);
        Assert.DoesNotContain("hunter2", copy.Text(), StringComparison.Ordinal);
        Assert.DoesNotContain(NoWebhooks, copy.Notes());
    }

    [Fact]
    public void Only_a_saved_copy_of_this_release_knows_that_a_cluster_has_no_webhooks()
    {
        var copy = Read(Write("dump", Node + Pod("p")));
        Assert.Contains(NoWebhooks, copy.Notes());
        copy.Unread.Clear();
        var earlier = copy.Text().Replace($"\"{ClusterCopy.WebhooksMember}\": true,", "", StringComparison.Ordinal);

        Assert.DoesNotContain(NoWebhooks, Read(Write("copy.json", copy.Text())).Notes());
        Assert.Contains(NoWebhooks, Read(Write("copy.json", earlier)).Notes());
    }

    [Fact]
    public void A_pod_keeps_its_times_and_Karpenters_annotations_and_loses_its_DNS_settings()
    {
        var text = Read(Write("dump", Node + """
            {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "p", "namespace": "shop",
              "annotations": {"karpenter.sh/do-not-disrupt": "true", "karpenter.sh/do-not-evict": "true"}},
             "spec": {"hostAliases": [{"ip": "x"}], "dnsPolicy": "None", "dnsConfig": {"nameservers": ["x"]}},
             "status": {"startTime": "2020-01-01T00:00:00Z",
              "conditions": [{"type": "Ready", "status": "True", "lastTransitionTime": "2020-01-01T00:00:09Z"}]}}
            """)).Text();

        string[] kept = ["do-not-disrupt", "do-not-evict", "00:00:00Z", "00:00:09Z"];
        Assert.All(kept, part => Assert.Contains(part, text, StringComparison.Ordinal));
        Assert.DoesNotMatch("hostAliases|dnsConfig|\"None\"", text);
    }

    [Fact]
    public void A_change_is_still_read_strictly()
    {
        Write("pod.json", Pod("p"));
        Write("version.json", """{"major": "1"}""");

        Assert.Throws<CommandException>(() => CopyReader.ReadChanges([Folder], []));
    }
}
