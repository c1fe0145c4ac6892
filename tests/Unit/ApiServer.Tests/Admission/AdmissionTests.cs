using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Admission;

public class AdmissionTests
{
    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "namespaces", """{"metadata":{"name":"default"}}""")
        .With("", "namespaces",
            """{"metadata":{"name":"ending","deletionTimestamp":"2026-01-01T00:00:00Z"},"status":{"phase":"Terminating"}}""")
        .With("", "serviceaccounts", """{"metadata":{"name":"default","namespace":"default"},"imagePullSecrets":[{"name":"pull"}]}""")
        .With("", "serviceaccounts", """{"metadata":{"name":"quiet","namespace":"default"},"automountServiceAccountToken":false}""");

    [Fact]
    public async Task Nothing_new_goes_into_a_namespace_that_is_missing_or_ending()
    {
        var plugin = new NamespaceLifecycle();
        await Mutate(plugin, "pods", """{"metadata":{"name":"p"}}""");
        var missing =
            await Assert.ThrowsAsync<StatusException>(() => Mutate(plugin, "pods", """{"metadata":{"name":"p"}}""", ns: "nowhere"));
        Assert.Equal("namespaces \"nowhere\" not found", missing.Message);
        var ending = await Assert.ThrowsAsync<StatusException>(() => Mutate(plugin, "pods", """{"metadata":{"name":"p"}}""", ns: "ending"));
        Assert.Equal("pods \"p\" is forbidden: unable to create new content in namespace ending because it is being terminated",
            ending.Message);
        Assert.True(ending.IsNamespaceTerminating);
        var delete = Attributes("namespaces", null, operation: AdmissionOperation.Delete, ns: "", name: "kube-system");
        Assert.Equal("namespaces \"kube-system\" is forbidden: this namespace may not be deleted",
            (await Assert.ThrowsAsync<StatusException>(() => plugin.AdmitAsync(delete, default).AsTask())).Message);
    }

    [Fact]
    public async Task A_pod_gets_its_account_pull_secrets_and_token()
    {
        var pod = await Mutate(new ServiceAccountPlugin(TimeProvider.System), "pods",
            """{"metadata":{"name":"p"},"spec":{"initContainers":[{"name":"i"}],"containers":[{"name":"a"},{"name":"b","volumeMounts":[{"name":"own","mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"}]}]}}""");
        var spec = pod["spec"]!;
        Assert.Equal("default", (string)spec["serviceAccountName"]!);
        Assert.Equal("""[{"name":"pull"}]""", spec["imagePullSecrets"]!.ToJsonString());
        var volume = (string)spec["volumes"]![0]!["name"]!;
        Assert.Matches("^kube-api-access-[a-z0-9]{5}$", volume);
        Assert.Equal(volume, (string)spec["containers"]![0]!["volumeMounts"]![0]!["name"]!);
        Assert.Equal(volume, (string)spec["initContainers"]![0]!["volumeMounts"]![0]!["name"]!);
        Assert.Single(spec["containers"]![1]!["volumeMounts"]!.AsArray());
        Assert.Equal(
            """{"sources":[{"serviceAccountToken":{"expirationSeconds":3607,"path":"token"}},{"configMap":{"name":"kube-root-ca.crt","items":[{"key":"ca.crt","path":"ca.crt"}]}},{"downwardAPI":{"items":[{"path":"namespace","fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}]}}],"defaultMode":420}""",
            spec["volumes"]![0]!["projected"]!.ToJsonString());
    }

    [Theory]
    [InlineData("""{"serviceAccountName":"quiet","containers":[{"name":"a"}]}""")]
    [InlineData("""{"automountServiceAccountToken":false,"containers":[{"name":"a"}]}""")]
    public async Task A_pod_or_account_may_do_without_a_token(string spec) =>
        Assert.Null((await Mutate(new ServiceAccountPlugin(TimeProvider.System), "pods",
            $$"""{"metadata":{"name":"p"},"spec":{{spec}}}"""))["spec"]!["volumes"]);

    [Fact]
    public async Task A_pod_of_an_unknown_account_is_refused() => Assert.Equal(
        "pods \"p-\" is forbidden: error looking up service account default/none: serviceaccount \"none\" not found",
        (await Assert.ThrowsAsync<StatusException>(
            () => Mutate(new ServiceAccountPlugin(TimeProvider.System), "pods",
                """{"metadata":{"generateName":"p-"},"spec":{"serviceAccountName":"none","containers":[]}}"""))).Message);

    [Fact]
    public async Task Tolerations_and_taints_are_added_once()
    {
        var pod = await Mutate(new DefaultTolerationSeconds(), "pods",
            """{"spec":{"tolerations":[{"key":"node.kubernetes.io/not-ready","operator":"Exists","effect":"NoExecute","tolerationSeconds":5}]}}""");
        Assert.Equal(
            """[{"key":"node.kubernetes.io/not-ready","operator":"Exists","effect":"NoExecute","tolerationSeconds":5},{"key":"node.kubernetes.io/unreachable","operator":"Exists","effect":"NoExecute","tolerationSeconds":300}]""",
            pod["spec"]!["tolerations"]!.ToJsonString());
        var quick = await Mutate(new DefaultTolerationSeconds(notReady: 1, unreachable: 2), "pods", """{"spec":{}}""");
        Assert.Equal([1, 2], quick["spec"]!["tolerations"]!.AsArray().Select(t => (int)t!["tolerationSeconds"]!));
        var all = await Mutate(new DefaultTolerationSeconds(), "pods", """{"spec":{"tolerations":[{"operator":"Exists"}]}}""");
        Assert.Single(all["spec"]!["tolerations"]!.AsArray());
        var node = await Mutate(new TaintNodesByCondition(), "nodes", """{"metadata":{"name":"n"}}""", ns: "");
        Assert.Equal("""[{"key":"node.kubernetes.io/not-ready","effect":"NoSchedule"}]""", node["spec"]!["taints"]!.ToJsonString());
    }

    [Fact]
    public async Task Priority_is_computed_from_the_class_or_the_default()
    {
        var plugin = new PriorityPlugin();
        Assert.Equal(0, (int)(await Mutate(plugin, "pods", """{"spec":{}}"""))["spec"]!["priority"]!);
        _objects.With("scheduling.k8s.io", "priorityclasses", """{"metadata":{"name":"high"},"value":1000,"preemptionPolicy":"Never"}""");
        _objects.With("scheduling.k8s.io", "priorityclasses", """{"metadata":{"name":"base"},"value":7,"globalDefault":true}""");
        var high = (await Mutate(plugin, "pods", """{"spec":{"priorityClassName":"high"}}"""))["spec"]!;
        Assert.Equal((1000, "Never"), ((int)high["priority"]!, (string)high["preemptionPolicy"]!));
        Assert.Equal("base", (string)(await Mutate(plugin, "pods", """{"spec":{}}"""))["spec"]!["priorityClassName"]!);
        Assert.Contains("no PriorityClass with name nope was found",
            (await Assert.ThrowsAsync<StatusException>(() => Mutate(plugin, "pods", """{"spec":{"priorityClassName":"nope"}}"""))).Message,
            StringComparison.Ordinal);
        Assert.Contains("must not be provided in pod spec",
            (await Assert.ThrowsAsync<StatusException>(
                () => Mutate(plugin, "pods", """{"spec":{"priorityClassName":"high","priority":5}}"""))).Message, StringComparison.Ordinal);
        var second = Attributes("priorityclasses", """{"metadata":{"name":"c2"},"value":1,"globalDefault":true}""",
            group: "scheduling.k8s.io", ns: "");
        Assert.Contains("PriorityClass base is already marked as default",
            (await Assert.ThrowsAsync<StatusException>(() => plugin.ValidateAsync(second, default).AsTask())).Message,
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pod_gets_the_overhead_and_the_constraints_of_its_runtime_class()
    {
        var plugin = new RuntimeClassPlugin();
        _objects.With("node.k8s.io", "runtimeclasses",
            """{"metadata":{"name":"vm"},"handler":"kata","overhead":{"podFixed":{"cpu":"10m"}},"scheduling":{"nodeSelector":{"vm":"yes"}}}""");
        var pod = await Mutate(plugin, "pods", """{"metadata":{"name":"p"},"spec":{"runtimeClassName":"vm","overhead":{}}}""");
        Assert.Equal("""{"cpu":"10m"}""", pod["spec"]!["overhead"]!.ToJsonString());
        Assert.Equal("""{"vm":"yes"}""", pod["spec"]!["nodeSelector"]!.ToJsonString());
        await plugin.ValidateAsync(Attributes("pods", pod.ToJsonString()), default);
    }

    [Theory]
    [InlineData("""{"runtimeClassName":"nope"}""", "pod rejected: RuntimeClass \"nope\" not found")]
    [InlineData("""{"overhead":{"cpu":"1"}}""", "pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead")]
    public async Task A_pod_that_contradicts_its_runtime_class_is_refused(string spec, string reason)
    {
        var pod = Attributes("pods", $$"""{"metadata":{"name":"p"},"spec":{{spec}}}""");
        var refusal = await Assert.ThrowsAsync<StatusException>(() => new RuntimeClassPlugin().ValidateAsync(pod, default).AsTask());
        Assert.Equal((403, $"pods \"p\" is forbidden: {reason}"), (refusal.Code, refusal.Message));
    }

    [Fact]
    public async Task A_limit_range_fills_in_and_bounds_until_it_is_gone()
    {
        _objects.With("", "limitranges",
            """{"metadata":{"name":"l","namespace":"default","deletionTimestamp":"2026-01-01T00:00:00Z"},"spec":{"limits":[{"type":"Container","default":{"cpu":"500m"},"defaultRequest":{"cpu":"100m"},"max":{"cpu":"1"},"min":{"cpu":"50m"}},{"type":"Pod","max":{"cpu":"1500m"}}]}}""");
        var plugin = new LimitRanger(_objects);
        var pod = await Mutate(plugin, "pods",
            """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"a"},{"name":"b","resources":{"limits":{"cpu":"800m"}}}]}}""");
        Assert.Equal("""{"limits":{"cpu":"500m"},"requests":{"cpu":"100m"}}""",
            pod["spec"]!["containers"]![0]!["resources"]!.ToJsonString());
        Assert.Equal("""{"limits":{"cpu":"800m"}}""", pod["spec"]!["containers"]![1]!["resources"]!.ToJsonString());
        Assert.Equal("LimitRanger plugin set: cpu request for container a; cpu limit for container a",
            (string)pod["metadata"]!["annotations"]!["kubernetes.io/limit-ranger"]!);
        await plugin.ValidateAsync(Attributes("pods", pod.ToJsonString()), default);
        var big = Attributes("pods",
            """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"a","resources":{"requests":{"cpu":"10m"},"limits":{"cpu":"2"}}}]}}""");
        Assert.Equal(
            "pods \"p\" is forbidden: [minimum cpu usage per Container is 50m, but request is 10m, maximum cpu usage per Container is 1, but limit is 2, maximum cpu usage per Pod is 1500m, but limit is 2]",
            (await Assert.ThrowsAsync<StatusException>(() => plugin.ValidateAsync(big, default).AsTask())).Message);
    }

    [Fact]
    public async Task A_quota_bounds_a_namespace()
    {
        var plugin = new ResourceQuotaPlugin(_objects);
        _objects.With("", "pods",
            """{"metadata":{"name":"old","namespace":"default"},"spec":{"containers":[{"name":"a","resources":{"requests":{"cpu":"300m"}}}]}}""");
        _objects.With("", "pods",
            """{"metadata":{"name":"done","namespace":"default"},"spec":{"containers":[]},"status":{"phase":"Succeeded"}}""");
        _objects.With("", "resourcequotas",
            """{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"pods":"2","requests.cpu":"1","services":"1"}}}""");

        const string Small = """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"a","resources":{"requests":{"cpu":"500m"}}}]}}""";
        await plugin.ValidateAsync(Attributes("pods", Small), default);
        var stored = await _objects.GetFreshAsync(_objects.Resource("", "resourcequotas"), "default", "q", default);
        Assert.Equal("""{"pods":"2","requests.cpu":"800m"}""", stored!.Document["status"]!["used"]!.ToJsonString());
        var big = await Assert.ThrowsAsync<StatusException>(
            () => plugin.ValidateAsync(Attributes("pods", Small.Replace("500m", "900m", StringComparison.Ordinal)), default).AsTask());
        Assert.Equal(
            "pods \"p\" is forbidden: exceeded quota: q, requested: requests.cpu=900m, used: requests.cpu=300m, limited: requests.cpu=1",
            big.Message);
        var silent =
            await Assert.ThrowsAsync<StatusException>(
                () => plugin.ValidateAsync(Attributes("pods", """{"metadata":{"name":"p"},"spec":{"containers":[{"name":"a"}]}}"""),
                    default).AsTask());
        Assert.Equal("pods \"p\" is forbidden: failed quota: q: must specify requests.cpu for: a", silent.Message);
        await plugin.ValidateAsync(Attributes("configmaps", """{"metadata":{"name":"c"}}"""), default);
    }

    [Fact]
    public async Task A_claim_whose_request_was_lowered_counts_with_the_size_that_it_is_expanded_to()
    {
        _objects.With("", "resourcequotas", """{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"requests.storage":"10Gi"}}}""");
        _objects.With("", "persistentvolumeclaims", """
            {"metadata":{"name":"x","namespace":"default"},"spec":{"resources":{"requests":{"storage":"2Gi"}}},
             "status":{"allocatedResources":{"storage":"10Gi"}}}
            """);
        var another = Attributes("persistentvolumeclaims", """{"metadata":{"name":"y"},"spec":{"resources":{"requests":{"storage":"1Gi"}}}}""");
        var refused = await Assert.ThrowsAsync<StatusException>(() => new ResourceQuotaPlugin(_objects).ValidateAsync(another, default).AsTask());
        Assert.Contains("used: requests.storage=10Gi", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("services", "", """{"metadata":{"name":"x"},"spec":{"type":"ClusterIP","ports":[{"port":80}]}}""",
        """{"metadata":{"name":"x"},"spec":{"type":"NodePort","ports":[{"port":80}]}}""", "services.nodeports=1")]
    [InlineData("persistentvolumeclaims", "", """{"metadata":{"name":"x"},"spec":{"resources":{"requests":{"storage":"1Gi"}}}}""",
        """{"metadata":{"name":"x"},"spec":{"resources":{"requests":{"storage":"3Gi"}}}}""", "requests.storage=2Gi")]
    [InlineData("pods", "resize", """{"metadata":{"name":"x"},"spec":{"containers":[{"resources":{"requests":{"cpu":"1"}}}]}}""",
        """{"metadata":{"name":"x"},"spec":{"containers":[{"resources":{"requests":{"cpu":"3"}}}]}}""", "requests.cpu=2")]
    public async Task A_quota_bounds_what_an_object_grows_to(string resource, string subresource, string old, string now, string requested)
    {
        _objects.With("", "resourcequotas",
            """{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"services.nodeports":"0","requests.storage":"2Gi","requests.cpu":"2"}}}""");
        _objects.With("", resource, old.Replace("\"name\":\"x\"", "\"name\":\"x\",\"namespace\":\"default\"", StringComparison.Ordinal));
        var plugin = new ResourceQuotaPlugin(_objects);
        await plugin.ValidateAsync(Attributes(resource, old, old: now, operation: AdmissionOperation.Update, subresource: subresource),
            default);
        var refused = await Assert.ThrowsAsync<StatusException>(
            () => plugin.ValidateAsync(Attributes(resource, now, old: old, operation: AdmissionOperation.Update, subresource: subresource),
                default).AsTask());
        Assert.Contains($"exceeded quota: q, requested: {requested},", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quota_counts_a_pod_as_the_scheduler_does()
    {
        _objects.With("", "pods", """
            {"metadata":{"name":"p","namespace":"default"},"spec":{"overhead":{"cpu":"50m"},"containers":[{"name":"a","resources":{"requests":{"cpu":"300m"}}}],
            "initContainers":[{"name":"side","restartPolicy":"Always","resources":{"requests":{"cpu":"200m"}}},{"name":"init","resources":{"requests":{"cpu":"900m"}}}]}}
            """);
        _objects.With("", "pods", """
            {"metadata":{"name":"whole","namespace":"default"},"spec":{"resources":{"requests":{"cpu":"1"}},"containers":[{"name":"a","resources":{"requests":{"cpu":"300m"}}}]}}
            """);
        const string More = """{"containers":[{"name":"a","resources":{"requests":{"cpu":"1"}}}]}""";
        Assert.Equal("2150m", await UsedAsync("pods", More, "requests.cpu"));
    }

    [Theory]
    [InlineData("services", """{"type":"LoadBalancer","ports":[{"port":80},{"port":81,"nodePort":30001}]}""", "services.nodeports", "2")]
    [InlineData("services",
        """{"type":"LoadBalancer","allocateLoadBalancerNodePorts":false,"ports":[{"port":80},{"port":81,"nodePort":30001}]}""",
        "services.nodeports", "1")]
    [InlineData("pods", """{"containers":[{"name":"a","resources":{"limits":{"ephemeral-storage":"2Gi"}}},{"name":"b"}]}""",
        "limits.ephemeral-storage", "2Gi")]
    [InlineData("pods", """{"containers":[{"name":"a","resources":{"requests":{"hugepages-2Mi":"4Mi"}}}]}""", "hugepages-2Mi", "4Mi")]
    public async Task A_quota_counts_what_an_object_asks_for(string resource, string spec, string name, string used)
    {
        _objects.With("", resource, $$"""{"metadata":{"name":"x","namespace":"default"},"spec":{{spec}}}""");
        Assert.Equal(used, await UsedAsync(resource, spec, name));
    }

    [Fact]
    public async Task A_quota_for_a_class_of_volumes_bounds_the_claims_that_change_to_it()
    {
        _objects.With("", "resourcequotas",
            """{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"persistentvolumeclaims":"0"},"scopeSelector":{"matchExpressions":[{"scopeName":"VolumeAttributesClass","operator":"In","values":["gold"]}]}}}""");
        var plugin = new ResourceQuotaPlugin(_objects);
        const string Silver = """{"metadata":{"name":"c"},"spec":{"volumeAttributesClassName":"silver"}}""";
        var gold = Silver.Replace("silver", "gold", StringComparison.Ordinal);
        await plugin.ValidateAsync(Attributes("persistentvolumeclaims", Silver), default);
        await plugin.ValidateAsync(Attributes("persistentvolumeclaims", gold, old: gold, operation: AdmissionOperation.Update), default);
        var change = Attributes("persistentvolumeclaims", gold, old: Silver, operation: AdmissionOperation.Update);
        Assert.Contains("exceeded quota: q", (await Assert.ThrowsAsync<StatusException>(
            () => plugin.ValidateAsync(change, default).AsTask())).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("""{"hard":{"gold.storageclass.storage.k8s.io/persistentvolumeclaims":"0"}}""", "persistentvolumeclaims", null,
        """{"metadata":{"annotations":{"volume.beta.kubernetes.io/storage-class":"gold"}},"spec":{"resources":{"requests":{"storage":1}}}}""")]
    [InlineData("""{"hard":{"gold.storageclass.storage.k8s.io/persistentvolumeclaims":"0"}}""", "persistentvolumeclaims",
        """{"spec":{"resources":{"requests":{"storage":1}}}}""",
        """{"spec":{"storageClassName":"gold","resources":{"requests":{"storage":1}}}}""")]
    [InlineData("""{"hard":{"pods":"0"},"scopes":["Terminating"]}""", "pods", """{"spec":{"containers":[]}}""",
        """{"spec":{"containers":[],"activeDeadlineSeconds":9}}""")]
    public async Task A_quota_cannot_be_avoided_by_a_detour(string quota, string resource, string? old, string now)
    {
        _objects.With("", "resourcequotas", $$"""{"metadata":{"name":"q","namespace":"default"},"spec":{{quota}}}""");
        var write = Attributes(resource, now, old: old, operation: old is null ? AdmissionOperation.Create : AdmissionOperation.Update);
        Assert.Contains("exceeded quota: q", (await Assert.ThrowsAsync<StatusException>(
            () => new ResourceQuotaPlugin(_objects).ValidateAsync(write, default).AsTask())).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_quota_does_not_count_pods_that_should_have_ended()
    {
        _objects.With("", "pods",
            """{"metadata":{"name":"ending","namespace":"default","deletionTimestamp":"2025-12-31T23:59:45Z","deletionGracePeriodSeconds":30},"spec":{"containers":[]}}""");
        _objects.With("", "pods",
            """{"metadata":{"name":"lost","namespace":"default","deletionTimestamp":"2025-12-31T23:59:00Z","deletionGracePeriodSeconds":30},"spec":{"containers":[]}}""");
        Assert.Equal("1", await UsedAsync("pods", """{"containers":[]}""", "pods"));
    }

    /// <summary>How much of a quota is in use, according to the refusal of one more object.</summary>
    private async Task<string> UsedAsync(string resource, string spec, string name)
    {
        _objects.With("", "resourcequotas", $$$"""{"metadata":{"name":"q","namespace":"default"},"spec":{"hard":{"{{{name}}}":"0"} } }""");
        var write = Attributes(resource, $$"""{"metadata":{"name":"more"},"spec":{{spec}}}""");
        var plugin = new ResourceQuotaPlugin(_objects);
        var refusal = await Assert.ThrowsAsync<StatusException>(() => plugin.ValidateAsync(write, default).AsTask());
        return refusal.Message.Split($"used: {name}=")[1].Split(',')[0];
    }

    private AdmissionAttributes Attributes(
        string resource, string? body, string group = "", string? old = null, AdmissionOperation operation = AdmissionOperation.Create,
        string ns = "default", string name = "", UserInfo? user = null, string subresource = "") =>
        Write(_objects, resource, body, group, old, operation, ns, name, user, subresource);

    private async Task<JsonObject> Mutate(IMutatingAdmission plugin, string resource, string body, string ns = "default")
    {
        var attributes = Attributes(resource, body, ns: ns);
        await plugin.AdmitAsync(attributes, default);
        return attributes.Object!.Document;
    }
}
