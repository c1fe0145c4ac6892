using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ApiServer.Tests.Storage;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Storage.Cache;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Selectors;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>What is refused, and in which words: the data says.</summary>
public sealed class ValidationTests
{
    public static TheoryData<string> Invalid => Titles("Resources/testdata/invalid.txt");

    public static TheoryData<string> InvalidUpdates => Titles("Resources/testdata/invalid-updates.txt");

    [Theory]
    [MemberData(nameof(Invalid))]
    public async Task A_new_object_is_refused_in_the_words_clients_know(string title)
    {
        Scenario scenario = Find("Resources/testdata/invalid.txt", title);

        string errors = await Strategies.CreateErrorsAsync(Strategies.Context(scenario.Resource), scenario.Decode());

        Assert.Equal(scenario.Expected, errors);
    }

    [Theory]
    [MemberData(nameof(InvalidUpdates))]
    public async Task A_change_is_refused_in_the_words_clients_know(string title)
    {
        Scenario scenario = Find("Resources/testdata/invalid-updates.txt", title);
        RequestContext context = Strategies.Context(scenario.Resource);
        JsonObject old = await Strategies.CreateAsync(context, scenario.Decode());
        old["metadata"]!["resourceVersion"] = "1";
        var patch = JsonNode.Parse(scenario.Documents[1])!.AsObject();
        if (patch.Remove("status", out JsonNode? status))
            old = MergePatch.Apply(old, new JsonObject { ["status"] = status });

        string errors = await Strategies.UpdateErrorsAsync(context, new ApiObject(MergePatch.Apply((JsonObject)old.DeepClone(), patch)),
            new ApiObject(old));

        Assert.Equal(scenario.Expected, errors.TrimEnd()); // a diff ends with a line break
    }

    [Theory]
    [InlineData("""{"metadata": {"finalizers": null}}""", "")]
    [InlineData("""{"metadata": {"labels": {"a b": "c"}}}""", "metadata.labels")]
    [InlineData("""{"allowVolumeExpansion": true}""", "reclaimPolicy")]
    public async Task A_stored_object_that_breaks_a_newer_rule_can_still_change_its_metadata(string patch, string refused)
    {
        RequestContext context = Strategies.Context(ControlPlane.ApiServer.Resources.Storage.StorageClassResource.Descriptor);
        JsonObject old = await Strategies.CreateAsync(context, JsonNode.Parse("""
            {"metadata": {"name": "old", "finalizers": ["example.com/keep"]}, "provisioner": "example.com/disks", "reclaimPolicy": "Recycle"}
            """)!.AsObject());
        old["metadata"]!["resourceVersion"] = "1";

        string errors = await Strategies.UpdateErrorsAsync(context,
            new ApiObject(MergePatch.Apply((JsonObject)old.DeepClone(), JsonNode.Parse(patch)!)), new ApiObject(old));

        Assert.Equal(refused, errors.Split(':')[0]);
    }

    [Theory]
    [InlineData(100, "")]
    [InlineData(101,
        "spec.affinity.podAntiAffinity: Too many: 101: must have at most 100 items (MiniKube's limit affinity-terms: 100 terms)")]
    public async Task The_terms_that_the_scheduler_compares_with_every_pod_are_limited(int terms, string expected)
    {
        var term = new JsonObject { ["topologyKey"] = "zone", ["labelSelector"] = new JsonObject() };
        var pod = JsonNode.Parse(
            """{"metadata":{"name":"p","namespace":"default"},"spec":{"containers":[{"name":"c","image":"i"}],"affinity":{"podAntiAffinity":{}}}}""")!.AsObject();
        pod["spec"]!["affinity"]!["podAntiAffinity"]!["requiredDuringSchedulingIgnoredDuringExecution"] =
            new JsonArray([.. Enumerable.Repeat(term, terms).Select(t => t.DeepClone())]);
        Assert.Equal(expected, await Strategies.CreateErrorsAsync(Strategies.Context(StoredObjects.Pods), pod));
    }

    [Theory]
    [InlineData(250, 100, 1999, "")]
    [InlineData(251, 1, 1,
        "spec.containers: Too many: 251: must have at most 250 items (MiniKube's limit containers-per-pod: 250 containers)")]
    [InlineData(1, 101, 1, "spec.containers: Forbidden: may not name more than 100 different resources"
        + " (MiniKube's limit resources-per-pod: 100 names)")]
    [InlineData(1, 1, 2000, "spec.topologySpreadConstraints[0].labelSelector: Forbidden: may not have more than 2000 keys and values"
        + " (MiniKube's limit selector-terms: 2,000 keys and values)")]
    public async Task What_multiplies_the_work_of_others_is_limited(int containers, int resources, int values, string expected)
    {
        static string Many(int count, string text) => string.Join(',', Enumerable.Range(0, count).Select(i => text.Replace("#", $"{i}")));
        var container = $$$"""{"name":"c#","image":"i","resources":{"limits":{ {{{Many(resources, "\"a.io/r#\":\"1\"")}}} }} }""";
        var pod = JsonNode.Parse($$$"""
            {"metadata":{"name":"p","namespace":"default"},"spec":{"containers":[{{{Many(containers, container)}}}],
             "topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule",
              "labelSelector":{"matchExpressions":[{"key":"a","operator":"In","values":[{{{Many(values, "\"v#\"")}}}]}]}}]}}
            """)!.AsObject();
        Assert.Equal(expected, await Strategies.CreateErrorsAsync(Strategies.Context(StoredObjects.Pods), pod));
    }

    [Theory]
    [InlineData(3, "")]
    [InlineData(2, "")]
    [InlineData(1, "status.failed: Invalid value: 1: cannot decrease the failed counter")]
    public async Task The_failed_counter_of_a_job_never_decreases(int failed, string expected)
    {
        ResourceDescriptor jobs = ControlPlane.ApiServer.Resources.Batch.JobResource.Descriptor;
        JsonObject job = await Strategies.CreateAsync(Strategies.Context(jobs), JsonNode.Parse("""
            {"metadata": {"name": "j"},
             "spec": {"template": {"spec": {"restartPolicy": "Never", "containers": [{"name": "a", "image": "x"}]}}}}
            """)!.AsObject());
        job["metadata"]!["resourceVersion"] = "1";
        ApiObject Failed(int count) =>
            new(MergePatch.Apply((JsonObject)job.DeepClone(), JsonNode.Parse($$"""{"status": {"failed": {{count}} } }""")!));

        Assert.Equal(expected, await Strategies.UpdateErrorsAsync(Strategies.Context(jobs, "status"), Failed(failed), Failed(2)));
    }

    [Theory]
    [InlineData("""{"affinity":{"podAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[TERM,TERM]}}}""")]
    [InlineData("""{"topologySpreadConstraints":[TERM,TERM]}""")]
    public async Task The_selectors_that_the_scheduler_compares_with_every_pod_are_limited_together(string spec)
    {
        string labels = string.Join(',', Enumerable.Range(0, 501).Select(i => $"\"k{i}\":\"v\""));
        spec = spec.Replace("TERM", $$"""{"topologyKey":"z","labelSelector":{"matchLabels":{ {{labels}} } } }""", StringComparison.Ordinal);
        var pod = JsonNode.Parse($$"""{"metadata":{"name":"p","namespace":"default"},"spec":{{spec}} }""")!.AsObject();
        string errors = await Strategies.CreateErrorsAsync(Strategies.Context(StoredObjects.Pods), pod);
        Assert.Contains("together may have at most 2000", errors, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("spec.host=a", true)]
    [InlineData("spec.host=b", false)]
    [InlineData("status.podIPs=", true)]
    [InlineData("status.podIPs=10.0.0.1", false)]
    public void Pods_can_be_selected_by_the_fields_that_Kubernetes_accepts(string selector, bool matches) => Assert.Equal(matches,
        new ObjectFilter(StoredObjects.Pods, "", Selector.Everything, FieldSelector.Parse(selector)).Matches(StoredObjects.Pod("p", "a")));

    [Fact]
    public void A_repeated_owner_is_removed_with_a_warning()
    {
        static string Owner(string uid) => $$"""{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "{{uid}}"}""";
        RequestContext context = Strategies.Context(StoredObjects.Pods);
        var pod = new ApiObject(
            JsonNode.Parse($$"""{"metadata": {"ownerReferences": [{{Owner("a")}}, {{Owner("b")}}, {{Owner("a")}}]} }""")!.AsObject());

        DocumentRules.RemoveRepeatedOwners(context, pod);

        Assert.Equal(["a", "b"], pod.Document["metadata"]!["ownerReferences"]!.AsArray().Select(owner => (string?)owner!["uid"]));
        Assert.Equal(".metadata.ownerReferences contains duplicate entries; API server dedups owner references in 1.20+, and may reject "
            + "such requests as early as 1.24; please fix your requests; duplicate UID(s) observed: a", Assert.Single(context.Warnings));
    }

    [Fact]
    public void No_list_is_so_long_that_its_items_cannot_be_compared()
    {
        var container = new JsonObject { ["resizePolicy"] = new JsonArray([.. Enumerable.Range(0, 10_001).Select(_ => new JsonObject())]) };
        var pod = new ApiObject(new JsonObject { ["spec"] = new JsonObject { ["containers"] = new JsonArray(container) } });
        var refusal = Assert.Throws<StatusException>(() => DocumentRules.Default(StoredObjects.Pods, pod));
        Assert.EndsWith("a list of 10001 items, limit is 10000 (MiniKube's limit items-per-list: 10,000 items)", refusal.Message,
            StringComparison.Ordinal);
        DocumentRules.Default(StoredObjects.Pods, pod.Copy(), old: pod);
    }

    [Theory]
    [InlineData("0]}", 0)]
    [InlineData("0]", 1)]
    [InlineData("0]}}", 1)]
    public void A_docker_configuration_is_checked_without_buffers(string end, int errors)
    {
        ResourceDescriptor secrets = ControlPlane.ApiServer.Resources.Core.SecretResource.Descriptor;
        RequestContext context = Strategies.Context(secrets);
        byte[] json = System.Text.Encoding.UTF8.GetBytes("{\"a\":[" + string.Concat(Enumerable.Repeat("0,", 500_000)) + end);
        var secret = new ApiObject(new JsonObject
        {
            ["type"] = "kubernetes.io/dockercfg",
            ["data"] = new JsonObject { [".dockercfg"] = Convert.ToBase64String(json) },
        });
        secrets.Strategy.Default(secret);
        long before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(errors, secrets.Strategy.Validate(context, secret).Count());
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, json.Length);
    }

    [Fact]
    public void A_long_name_is_refused_before_anything_is_allocated_for_it()
    {
        var named = new ApiObject(new JsonObject { ["metadata"] = new JsonObject { ["name"] = new string('a', 1025) } });
        var refusal = Assert.Throws<StatusException>(() => DocumentRules.Default(StoredObjects.Pods, named));
        Assert.EndsWith("metadata.name: Too long: may not be more than 1024 bytes", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Label_keys_of_an_affinity_become_part_of_its_selector()
    {
        var pod = await Strategies.CreateAsync(Strategies.Context(StoredObjects.Pods), JsonNode.Parse("""
            {"metadata":{"name":"p","labels":{"app":"a","team":"t"}},"spec":{"containers":[{"name":"c","image":"i"}],
             "affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[
              {"topologyKey":"zone","labelSelector":{},"matchLabelKeys":["app","absent"],"mismatchLabelKeys":["team"]}]}}}}
            """)!.AsObject());
        Assert.Contains("""[{"key":"app","operator":"In","values":["a"]},{"key":"team","operator":"NotIn","values":["t"]}]""",
            pod.ToJsonString(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_profile_of_an_AppArmor_annotation_is_copied_to_its_container()
    {
        var pod = await Strategies.CreateAsync(Strategies.Context(StoredObjects.Pods), JsonNode.Parse("""
            {"metadata":{"name":"p","annotations":{"container.apparmor.security.beta.kubernetes.io/b":"localhost/strict"}},
             "spec":{"containers":[{"name":"a","image":"i"},{"name":"b","image":"i"}]}}
            """)!.AsObject());
        Assert.Equal([null, """{"appArmorProfile":{"type":"Localhost","localhostProfile":"strict"}}"""],
            pod["spec"]!["containers"]!.AsArray().Select(c => c!["securityContext"]?.ToJsonString()));
    }

    [Fact]
    public async Task Init_containers_can_use_the_host_ports_of_other_containers()
    {
        var pod = JsonNode.Parse(
            """
            {"metadata":{"name":"p","namespace":"default"},"spec":{"hostNetwork":true,
              "initContainers":[{"name":"i","image":"x","ports":[{"containerPort":80}]},{"name":"j","image":"x","ports":[{"containerPort":80}]}],
              "containers":[{"name":"a","image":"x","ports":[{"containerPort":80}]}]}}
            """)!.AsObject();
        Assert.Equal("", await Strategies.CreateErrorsAsync(Strategies.Context(StoredObjects.Pods), pod));
    }

    [Theory]
    [InlineData(0, "spec.maxReplicas: Required value: must be set and greater than 0")]
    [InlineData(-1, "spec.maxReplicas: Invalid value: -1: must be greater than or equal to 1")]
    public async Task An_autoscaler_needs_a_maximum(int maximum, string expected)
    {
        RequestContext context = Strategies.Context(Strategies.Named("autoscaling/v2/horizontalpodautoscalers"));
        JsonNode autoscaler = JsonNode.Parse($$"""{"metadata": {"name": "a"}, "spec": {"maxReplicas": {{maximum}} } }""")!;

        Assert.Contains(expected, await Strategies.CreateErrorsAsync(context, autoscaler.AsObject()), StringComparison.Ordinal);
    }

    internal static TheoryData<string> Titles(string file) => [.. Scenario.Read(file).Select(s => s.Title)];

    internal static Scenario Find(string file, string title) => Scenario.Read(file).Single(s => s.Title == title);
}
