using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ApiServer.Tests.Scenarios;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.Machinery.Api.Patch;
using MiniKube.Machinery.Api.Rules;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.ApiServer.Tests.Resources;

/// <summary>status, ephemeralcontainers and resize each change one part of a pod and nothing else.</summary>
public sealed class PodSubresourceTests
{
    private const string Pod = """
        {"metadata": {"name": "p"}, "spec": {"containers": [{"name": "a", "image": "x:1", "resources": {"requests": {"cpu": "100m"}}}]}}
        """;

    [Fact]
    public async Task Status_writes_leave_the_spec_alone()
    {
        (JsonObject obj,
            string errors) = await UpdateAsync("status",
                """{"spec": {"nodeName": "n1"}, "status": {"phase": "Running", "qosClass": "Guaranteed"}}""");

        Assert.Equal("", errors);
        Assert.Null(obj["spec"]!["nodeName"]);
        Assert.Equal("Running", (string?)obj["status"]!["phase"]);
        Assert.Equal("Burstable", (string?)obj["status"]!["qosClass"]);
    }

    /// <summary>That annotation keeps a node from reading what a mirror pod refers to.</summary>
    [Theory]
    [InlineData("status")]
    [InlineData("")]
    public async Task A_mirror_pod_stays_one(string subresource)
    {
        const string Change = """{"metadata": {"annotations": {"kubernetes.io/config.mirror": null, "other": "x"}}}""";
        (_, string errors) = await UpdateAsync(subresource, Change,
            """{"metadata": {"annotations": {"kubernetes.io/config.mirror": "x"}}, "spec": {"nodeName": "n1"}}""");

        Assert.Equal("metadata.annotations[kubernetes.io/config.mirror]: Forbidden: may not remove or update mirror pod annotation",
            errors);
    }

    [Theory]
    [InlineData("ephemeralcontainers", """{"name":"p"}""")]
    [InlineData("resize", """{"name":"p"}""")]
    [InlineData("status", """{"name":"p","labels":{"a":"b"}}""")]
    public async Task Only_status_writes_change_labels_and_none_changes_owners(string subresource, string expected)
    {
        (JsonObject obj,
            _) = await UpdateAsync(subresource,
                """{"metadata": {"labels": {"a": "b"}, "ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "u"}]}}""");

        var metadata =
            new JsonObject(
                obj["metadata"]!.AsObject()
                    .Where(m => m.Key is "name" or "labels" or "ownerReferences")
                    .Select(m => KeyValuePair.Create(m.Key, m.Value?.DeepClone())));
        Assert.Equal(expected, metadata.ToJsonString());
    }

    [Theory]
    [InlineData("""{"podIP": "10.1.2.3"}""", """[{"ip":"10.1.2.3"}]""", "")]
    [InlineData("""{"podIPs": [{"ip": "10.1.2.3"}, {"ip": "fd00::1"}]}""", """[{"ip":"10.1.2.3"},{"ip":"fd00::1"}]""", "")]
    [InlineData("""{"podIPs": [{"ip": "somewhere"}]}""", """[{"ip":"somewhere"}]""",
        "status.podIPs[0]: Invalid value: \"somewhere\": must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)")]
    [InlineData("""{"podIPs": [{"ip": "10.1.2.3"}, {"ip": "10.1.2.4"}]}""", """[{"ip":"10.1.2.3"},{"ip":"10.1.2.4"}]""",
        "status.podIPs: Invalid value: [{\"IP\":\"10.1.2.3\"},{\"IP\":\"10.1.2.4\"}]: may specify no more than one IP for each IP family")]
    public async Task A_pod_has_one_address_of_each_family(string status, string addresses, string expected)
    {
        (JsonObject obj, string errors) = await UpdateAsync("status", $$"""{"status": {{status}}}""");

        Assert.Equal(expected, errors);
        Assert.Equal(addresses, obj["status"]!["podIPs"]!.ToJsonString());
    }

    [Fact]
    public async Task A_debug_container_is_added_and_is_given_its_defaults()
    {
        (JsonObject obj,
            string errors) = await UpdateAsync("ephemeralcontainers",
                """{"spec": {"nodeName": "n1", "ephemeralContainers": [{"name": "d", "image": "x"}]}}""");

        Assert.Equal("", errors);
        Assert.Null(obj["spec"]!["nodeName"]);
        Assert.Equal("Always", (string?)obj["spec"]!["ephemeralContainers"]![0]!["imagePullPolicy"]);
        Assert.Equal(2, (long)obj["metadata"]!["generation"]!);
    }

    [Fact]
    public async Task A_debug_container_has_a_name_of_its_own_and_no_ports()
    {
        (_, string errors) = await UpdateAsync(
            "ephemeralcontainers",
            """{"spec": {"ephemeralContainers": [{"name": "a", "image": "x", "ports": [{"containerPort": 1}], "targetContainerName": "z"}]}}""");

        Assert.Equal(
            """
            spec.ephemeralContainers[0].name: Duplicate value: "a"
            spec.ephemeralContainers[0].targetContainerName: Not found: "z"
            spec.ephemeralContainers[0].ports: Forbidden: cannot be set for an Ephemeral Container
            """,
            errors);
    }

    [Theory]
    [InlineData("ephemeralcontainers",
        """{"ephemeralContainers": [{"name": "d", "image": "x", "securityContext": {"seccompProfile": {"type": "runtimedefault"}}}]}""",
        "spec.ephemeralContainers[0].securityContext.seccompProfile.type: Unsupported value")]
    [InlineData("ephemeralcontainers", """{"ephemeralContainers": [{"name": "d", "image": "x", "imagePullPolicy": "always"}]}""",
        "spec.ephemeralContainers[0].imagePullPolicy: Unsupported value")]
    public async Task The_schema_applies_to_a_changed_spec(string subresource, string spec, string expected) =>
        Assert.StartsWith(expected, (await UpdateAsync(subresource, $$"""{"spec": {{spec}} }""")).Errors, StringComparison.Ordinal);

    [Fact]
    public async Task A_debug_container_can_target_a_sidecar_but_has_no_resources_or_subpaths()
    {
        (_, string errors) = await UpdateAsync("ephemeralcontainers", """
            {"spec": {"ephemeralContainers": [{"name": "d", "image": "x", "targetContainerName": "s", "resources": {"limits": {"cpu": "1"}},
              "restartPolicy": "Always", "volumeMounts": [{"name": "v", "mountPath": "/v", "subPath": "a"}]}]}}
            """, """{"spec": {"initContainers": [{"name": "s", "image": "x", "restartPolicy": "Always"}], "volumes": [{"name": "v"}]}}""");

        Assert.Equal(
            """
            spec.ephemeralContainers[0].resources: Forbidden: cannot be set for an Ephemeral Container
            spec.ephemeralContainers[0].restartPolicy: Forbidden: cannot be set for an Ephemeral Container
            spec.ephemeralContainers[0].volumeMounts[0].subPath: Forbidden: cannot be set for an Ephemeral Container
            """,
            errors);
    }

    [Theory]
    [InlineData("""{"cpu": "200m"}""", "")]
    [InlineData("""{"cpu": "50m"}""", "spec.resources.requests: Invalid value")]
    [InlineData("""{"cpu": "200m", "hugepages-2Mi": "2Mi"}""", "spec: Forbidden: only cpu and memory resources are mutable")]
    public async Task A_resize_can_limit_the_whole_pod_above_its_requests(string limits, string expected)
    {
        (_, string errors) = await UpdateAsync("resize", $$"""{"spec": {"resources": {"limits": {{limits}} } } }""");

        Assert.StartsWith(expected, errors, StringComparison.Ordinal);
        Assert.Equal(expected.Length == 0, errors.Length == 0);
    }

    [Fact]
    public async Task A_resize_changes_resources_only()
    {
        (JsonObject obj, string errors) = await UpdateAsync(
            "resize", """{"spec": {"containers": [{"name": "a", "image": "other", "resources": {"requests": {"cpu": "200m"}}}]}}""");

        Assert.Equal("", errors);
        Assert.Equal("x:1", (string?)obj["spec"]!["containers"]![0]!["image"]);
        Assert.Equal("200m", (string?)obj["spec"]!["containers"]![0]!["resources"]!["requests"]!["cpu"]);
    }

    [Theory]
    [InlineData("""{"cpu": "2", "ephemeral-storage": "1Gi"}""", "")]
    [InlineData("""{"cpu": "1", "ephemeral-storage": "2Gi"}""",
        "spec.initContainers[0]: Forbidden: only cpu and memory resources for init or sidecar containers are mutable")]
    [InlineData("""{"ephemeral-storage": "1Gi", "memory": "1Mi"}""",
        "spec.initContainers[0].resources.requests: Forbidden: resource requests cannot be removed")]
    public async Task An_ordinary_init_container_can_be_resized(string requests, string expected)
    {
        static string Pod(string requests) => $$"""
            {"spec": {"containers": [{"name": "a", "image": "x:1"}],
                      "initContainers": [{"name": "i", "image": "x:1", "resources": {"requests": {{requests}} } }]} }
            """;

        (_, string errors) = await UpdateAsync("resize", Pod(requests), before: Pod("""{"cpu": "1", "ephemeral-storage": "1Gi"}"""));

        Assert.Equal(expected, errors);
    }

    [Fact]
    public async Task Only_a_stored_init_container_can_ask_for_a_restart_and_it_cannot_be_resized()
    {
        static ApiObject Pod(string cpu) => new(Requests.Json($$"""
            {"metadata": {"name": "p", "namespace": "default", "resourceVersion": "1"},
             "spec": {"containers": [{"name": "a", "image": "x:1"}],
                      "initContainers": [{"name": "i", "image": "x:1", "resources": {"requests": {"cpu": "{{cpu}}"} } }]} }
            """));
        RequestContext context = Strategies.Context(PodResource.Descriptor, "resize");
        JsonObject stored = await Strategies.CreateAsync(context, Pod("1").Document);
        stored["metadata"]!["resourceVersion"] = "1";
        JsonNode init = stored["spec"]!["initContainers"]![0]!;
        init["resizePolicy"] = JsonNode.Parse("""[{"resourceName": "cpu", "restartPolicy": "RestartContainer"}]""");
        var resized = (JsonObject)stored.DeepClone();
        resized["spec"]!["initContainers"]![0]!["resources"]!["requests"]!["cpu"] = "2";

        Assert.Equal(
            "spec.initContainers[0]: Forbidden: non-sidecar init containers with a resize policy of RestartContainer cannot be resized",
            await Strategies.UpdateErrorsAsync(context, new ApiObject(resized), new ApiObject(stored)));
        Assert.Contains("must not be set to 'RestartContainer' for non-sidecar initContainers",
            await Strategies.CreateErrorsAsync(context, stored), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_resize_does_not_reorder_containers()
    {
        const string A = """{"name": "a", "image": "x:1"}""", B = """{"name": "b", "image": "x:1"}""";

        (_, string errors) = await UpdateAsync(
            "resize", $$"""{"spec": {"containers": [{{B}}, {{A}}]} }""", before: $$"""{"spec": {"containers": [{{A}}, {{B}}]} }""");

        Assert.Contains("spec.containers[1].name: Forbidden: containers may not be renamed", errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_resize_removes_nothing_and_keeps_the_QoS_class()
    {
        (_, string errors) = await UpdateAsync("resize", """{"spec": {"containers": [{"name": "a", "image": "x:1", "resources": {}}]}}""");

        Assert.Equal(
            """
            spec: Invalid value: "BestEffort": Pod QOS Class may not change as a result of resizing
            spec.containers[0].resources.requests: Forbidden: resource requests cannot be removed
            """,
            errors);
    }

    [Theory]
    [InlineData("200m", "9", "200m")]
    [InlineData("50m", "9", "100m")]
    [InlineData("50m", "80m", "80m")]
    public async Task A_node_cannot_charge_a_quota_more_than_the_spec_has_had(string resized, string reported, string charged)
    {
        (JsonObject obj, string errors) = await UpdateAsync(
            "resize", $$"""{"spec": {"containers": [{"name": "a", "resources": {"requests": {"cpu": "{{resized}}"} } }]} }""");
        string amounts = $$"""{"cpu": "{{reported}}", "memory": "1Ti"}""";
        string resources = $$"""{"requests": {{amounts}}, "limits": {{amounts}} }""";
        obj["status"] = JsonNode.Parse($$"""
            {"resources": {{resources}},
             "containerStatuses": [{"name": "a", "allocatedResources": {{amounts}}, "resources": {{resources}}}]}
            """);

        var usage = QuotaUsage.Of(new("", "pods"), new ApiObject(obj).As<Pod>(), DateTimeOffset.UnixEpoch);

        Assert.Equal("", errors);
        Assert.Equal([$"requests.cpu={charged}"], usage.Where(u => u.Key.Contains('.')).Select(u => $"{u.Key}={u.Value.Text}"));
    }

    /// <summary>The node may have applied the high limit without reporting it yet.</summary>
    [Theory]
    [InlineData("n1", "{}", "1500Mi")]
    [InlineData("n1", """{"observedGeneration": 3}""", "1500Mi")]
    [InlineData("n1", """{"observedGeneration": 4, "conditions": [{"type": "PodResizePending", "reason": "Deferred"}]}""", "1500Mi")]
    [InlineData("n1", """{"observedGeneration": 4}""", "16Mi")]
    [InlineData("", "{}", "16Mi")]
    public async Task A_lowered_limit_is_charged_until_the_node_has_granted_the_resize(string node, string status, string charged)
    {
        static string Spec(string limit) => $$"""
            {"containers": [{"name": "a", "image": "x:1",
                             "resources": {"requests": {"memory": "8Mi"}, "limits": {"memory": "{{limit}}"} } }]}
            """;
        RequestContext context = Strategies.Context(PodResource.Descriptor, "resize");
        JsonObject pod =
            await Strategies.CreateAsync(context, Requests.Json($$"""{"metadata": {"name": "p"}, "spec": {{Spec("32Mi")}} }"""));
        (pod["spec"]!["nodeName"], pod["metadata"]!["resourceVersion"], pod["metadata"]!["generation"]) = (node, "1", 1);
        foreach (string limit in new[] { "1500Mi", "20Mi", "16Mi", "16Mi" })
        {
            var resized = new ApiObject(MergePatch.Apply((JsonObject)pod.DeepClone(), JsonNode.Parse($$"""{"spec": {{Spec(limit)}} }""")));
            Assert.Equal("", await Strategies.UpdateErrorsAsync(context, resized, new ApiObject(pod)));
            pod = resized.Document;
        }
        pod["status"] = JsonNode.Parse(status);

        var usage = QuotaUsage.Of(new("", "pods"), new ApiObject(pod).As<Pod>(), DateTimeOffset.UnixEpoch);

        Assert.Equal(charged, usage["limits.memory"].Text);
    }

    [Fact]
    public void An_update_that_omits_the_peak_keeps_it()
    {
        var context = Requests.Context(new InMemoryObjects(), "", "pods", "update");
        var old = new ApiObject(Requests.Json("""{"metadata": {"annotations": {"resize.mk.dev/peak-cpu": "9", "a": "b"}}}"""));
        var obj = new ApiObject(Requests.Json("""{"metadata": {}}"""));

        context.Resource.Strategy.PrepareForUpdate(context, obj, old);

        Assert.Equal(["resize.mk.dev/peak-cpu"], obj.As<Pod>().Metadata!.Annotations!.Keys);
    }

    [Theory]
    [InlineData("status")]
    [InlineData("")]
    public async Task Clients_cannot_change_the_peak_of_a_pod(string subresource)
    {
        (_, string errors) = await UpdateAsync(subresource, """{"metadata": {"annotations": {"resize.mk.dev/peak-cpu": "9"}}}""");

        Assert.Equal("metadata.annotations[resize.mk.dev/peak-cpu]: Forbidden: may not add resize peak annotations", errors);
    }

    private static async Task<(JsonObject Object, string Errors)> UpdateAsync(string subresource, string patch, string before = "{}")
    {
        RequestContext context = Strategies.Context(PodResource.Descriptor, subresource);
        JsonObject old = await Strategies.CreateAsync(context, MergePatch.Apply(JsonNode.Parse(Pod)!.AsObject(), JsonNode.Parse(before)));
        old["metadata"]!["resourceVersion"] = "1";
        var obj = new ApiObject(MergePatch.Apply((JsonObject)old.DeepClone(), JsonNode.Parse(patch)));
        string errors = await Strategies.UpdateErrorsAsync(context, obj, new ApiObject(old));
        return (obj.Document, errors);
    }
}
