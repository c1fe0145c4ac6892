using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Admission.Nodes;
using MiniKube.ControlPlane.ApiServer.Authentication.ServiceAccounts;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Protections.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources.Core;
using MiniKube.ControlPlane.ApiServer.Resources.Pods;
using MiniKube.Machinery.Api.Errors;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>What the holder of a node's certificate may write: node n1, its pods and its lease.</summary>
public sealed class NodeRestrictionTests
{
    private const string Applied = """{"metadata":{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{}"}}}""";

    private static readonly UserInfo Node = User("system:node:n1", "system:nodes");

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "nodes", """{"metadata":{"name":"n1","uid":"n1-uid"}}""")
        .With("storage.k8s.io", "csidrivers", """{"metadata":{"name":"vault"},"spec":{"tokenRequests":[{"audience":"vault"}]}}""")
        .With("", "pods", """{"metadata":{"name":"far","namespace":"default","uid":"u"},"spec":{"nodeName":"n2","containers":[]}}""")
        .With("", "pods", """
            {"metadata":{"name":"near","namespace":"default","uid":"u"},"spec":{"nodeName":"n1","containers":[],"volumes":[
            {"name":"t","projected":{"sources":[{"serviceAccountToken":{"path":"token"}}]}},{"name":"c","csi":{"driver":"vault"}}]}}
            """);

    [Theory]
    [InlineData("nodes", "n2", "{}", "is not allowed to modify node \"n2\"")]
    [InlineData("nodes", "n1", """{"labels":{"node-role.kubernetes.io/control-plane":""}}""",
        "is not allowed to set the following labels: node-role.kubernetes.io/control-plane")]
    [InlineData("nodes", "n1", """{"labels":{"node-restriction.kubernetes.io/safe":"yes"}}""", "node-restriction.kubernetes.io/safe")]
    [InlineData("nodes", "n1", """{"labels":{"kubernetes.io/hostname":"n1","mine":"x"}}""", null)]
    [InlineData("nodes", "n1", """{"labels":{"kubernetes.io/hostname":"n2"}}""", "to its own name")]
    [InlineData("nodes", "n1", """{"ownerReferences":[{"kind":"CSINode","name":"n1"}]}""", "is not allowed to modify ownerReferences")]
    [InlineData("nodes", "n1", """{"annotations":{"kubectl.kubernetes.io/last-applied-configuration":"{}"}}""", "modify the annotation")]
    [InlineData("csinodes", "n2", "{}", "can only access CSINode with the same name")]
    [InlineData("leases", "n2", "{}", "can only access node lease with the same name")]
    [InlineData("leases", "n1", "{}", null)]
    public async Task It_creates_only_what_bears_its_name(string resource, string name, string metadata, string? refusal)
    {
        var body = new JsonObject { ["metadata"] = Json(metadata) };
        body["metadata"]!["name"] = name;
        string group = resource switch { "csinodes" => "storage.k8s.io", "leases" => "coordination.k8s.io", _ => "" };
        await CheckAsync(
            Write(_objects, resource, body.ToJsonString(), group, ns: resource == "leases" ? "kube-node-lease" : "", user: Node), refusal);
    }

    [Theory]
    [InlineData("{}", null)]
    [InlineData("""{"annotations":null}""", "can only create mirror pods")]
    [InlineData("""{"nodeName":"n2"}""", "spec.nodeName set to itself")]
    [InlineData("""{"ownerReferences":[]}""", "with an owner reference set to itself")]
    [InlineData("""{"ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"n1","uid":"other","controller":true}]}""", "UID mismatch")]
    [InlineData("""{"serviceAccountName":"admin"}""", "reference serviceaccounts")]
    [InlineData("""{"imagePullSecrets":[{"name":"s"}]}""", "reference secrets")]
    [InlineData("""{"containers":[{"name":"a","envFrom":[{"secretRef":{"name":"s"}}]}]}""", "reference secrets")]
    [InlineData("""{"initContainers":[{"name":"a","env":[{"name":"x","valueFrom":{"secretKeyRef":{"name":"s","key":"k"}}}]}]}""",
        "reference secrets")]
    [InlineData("""{"containers":[{"name":"a","envFrom":[{"configMapRef":{"name":"s"}}]}]}""", "reference configmaps")]
    [InlineData("""{"volumes":[{"name":"v","secret":{"secretName":"s"}}]}""", "reference secrets")]
    [InlineData("""{"volumes":[{"name":"v","rbd":{"secretRef":{"name":"s"}}}]}""", "reference secrets")]
    [InlineData("""{"volumes":[{"name":"v","projected":{"sources":[{"configMap":{"name":"s"}}]}}]}""", "reference configmaps")]
    [InlineData("""{"volumes":[{"name":"v","projected":{"sources":[{"serviceAccountToken":{"path":"t"}}]}}]}""",
        "reference serviceaccounts")]
    [InlineData("""{"volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"c"}}]}""", "reference persistentvolumeclaims")]
    [InlineData("""{"volumes":[{"name":"v","ephemeral":{}}]}""", "reference persistentvolumeclaims")]
    [InlineData("""{"resourceClaims":[{"name":"c","resourceClaimName":"c"}]}""", "reference resourceclaims")]
    [InlineData("""{"volumes":[{"name":"v","hostPath":{"path":"/"}},{"name":"w","projected":{"sources":[{"downwardAPI":{}}]}}]}""", null)]
    public async Task Its_mirror_pods_refer_to_nothing(string change, string? refusal)
    {
        JsonObject pod = Json("""
            {"metadata":{"name":"p","annotations":{"kubernetes.io/config.mirror":"x"},"ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"n1","uid":"n1-uid","controller":true}]},
            "spec":{"nodeName":"n1","containers":[{"name":"a"}]}}
            """);
        foreach (var (member, value) in Json(change))
            pod[member is "annotations" or "ownerReferences" ? "metadata" : "spec"]![member] = value?.DeepClone();
        await CheckAsync(Write(_objects, "pods", pod.ToJsonString(), user: Node), refusal);
    }

    [Theory]
    [InlineData("{}", "node requested token not bound to a pod")]
    [InlineData("""{"boundObjectRef":{"apiVersion":"v1","kind":"Secret","name":"s","uid":"u"}}""", "not bound to a pod")]
    [InlineData("""{"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"near"}}""", "without a uid")]
    [InlineData("""{"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"near","uid":"old"}}""", "does not match the UID in record")]
    [InlineData("""{"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"far","uid":"u"}}""",
        "bound to a pod scheduled on a different node")]
    [InlineData("""{"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"near","uid":"u"}}""", null)]
    [InlineData("""{"audiences":["vault"],"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"near","uid":"u"}}""", null)]
    [InlineData("""{"audiences":["bank"],"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"near","uid":"u"}}""",
        "not authorized to request tokens for audience \"bank\"")]
    [InlineData("""{"audiences":["vault","bank"],"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"near","uid":"u"}}""",
        "0 or 1 audiences")]
    public async Task It_gets_tokens_for_its_own_pods_and_their_audiences(string spec, string? refusal) => await CheckAsync(
        Write(_objects, "serviceaccounts", $$"""{"spec":{{spec}}}""", name: "default", user: Node, subresource: "token"), refusal);

    [Theory]
    [InlineData("api")]
    [InlineData("api,other")]
    public async Task It_gets_tokens_after_the_default_audiences_have_been_set(string audiences)
    {
        var context = Context(_objects, "", "serviceaccounts", ns: "default", name: "default", user: Node, subresource: "token",
            services: s => s.AddSingleton(new TokenIssuer(null!, "issuer", audiences.Split(','), TimeSpan.Zero, TimeProvider.System)));
        var body = new ApiObject(Json("""{"spec":{"boundObjectRef":{"apiVersion":"v1","kind":"Pod","name":"near","uid":"u"}}}"""));
        new TokenRequestHandler().Prepare(context, body);
        await CheckAsync(new AdmissionAttributes { Context = context, Operation = AdmissionOperation.Create, Object = body }, null);
    }

    [Theory]
    [InlineData("pods", "status", """{"spec":{"nodeName":"n2"}}""", """{"spec":{"nodeName":"n2"}}""", "spec.nodeName set to itself")]
    [InlineData("pods", "status", """{"spec":{"nodeName":"n1"}}""", """{"spec":{"nodeName":"n1"},"metadata":{"labels":{"app":"bank"}}}""",
        "cannot update labels through pod status")]
    [InlineData("pods", "status", """{"spec":{"nodeName":"n1"}}""", """{"spec":{"nodeName":"n1"},"metadata":{"annotations":{"a":"b"}}}""",
        "cannot update annotations through pod status")]
    [InlineData("pods", "status", """{"spec":{"nodeName":"n1"}}""",
        """{"spec":{"nodeName":"n1"},"status":{"resourceClaimStatuses":[{"name":"c","resourceClaimName":"other"}]}}""",
        "cannot update resource claim statuses")]
    [InlineData("pods", "status", """{"spec":{"nodeName":"n1"}}""", """{"spec":{"nodeName":"n1"},"status":{"phase":"Running"}}""", null)]
    [InlineData("pods", "ephemeralcontainers", """{"spec":{"nodeName":"n1"}}""", """{"spec":{"nodeName":"n1"}}""",
        "only 'status' and 'eviction' are allowed")]
    [InlineData("pods", "", """{"spec":{"nodeName":"n1"}}""", """{"spec":{"nodeName":"n1"}}""", "can only create and delete mirror pods")]
    [InlineData("nodes", "", """{"spec":{"taints":[{"key":"a","effect":"NoSchedule"}]}}""", """{"spec":{}}""",
        "is not allowed to modify taints")]
    [InlineData("nodes", "status", "{}", """{"metadata":{"labels":{"node-role.kubernetes.io/control-plane":""}}}""",
        "is not allowed to modify labels: node-role.kubernetes.io/control-plane")]
    [InlineData("nodes", "", "{}", """{"metadata":{"ownerReferences":[{"name":"x"}]}}""", "is not allowed to modify ownerReferences")]
    [InlineData("nodes", "", "{}", """{"spec":{"podCIDRs":["0.0.0.0/1"]}}""", "is not allowed to set podCIDRs")]
    [InlineData("nodes", "", "{}", Applied, "is not allowed to modify the annotation")]
    [InlineData("nodes", "status", "{}", Applied, "is not allowed to modify the annotation")]
    [InlineData("nodes", "", Applied, "{}", "is not allowed to modify the annotation")]
    [InlineData("nodes", "status", Applied, Applied, null)]
    [InlineData("nodes", "status", "{}", """{"status":{"capacity":{"cpu":"2"}}}""", null)]
    [InlineData("persistentvolumeclaims", "status", "{}", """{"status":{"capacity":{"storage":"2Gi"}}}""", null)]
    [InlineData("persistentvolumeclaims", "status", "{}", """{"metadata":{"finalizers":["a/b"]}}""",
        "is not allowed to update fields other than")]
    [InlineData("persistentvolumeclaims", "status", "{}", """{"status":{"allocatedResources":{"storage":"1Pi"}}}""",
        "is not allowed to update fields other than")]
    [InlineData("persistentvolumeclaims", "", "{}", "{}", "may only update PVC status")]
    public async Task It_changes_only_the_state_of_its_own(string resource, string subresource, string old, string now, string? refusal) =>
        await CheckAsync(
            Write(_objects, resource, now, old: old, operation: AdmissionOperation.Update, name: "n1", user: Node,
                subresource: subresource), refusal);

    [Theory]
    [InlineData("near", null)]
    [InlineData("far", "can only evict pods with spec.nodeName set to itself")]
    public async Task It_evicts_its_own_pods(string pod, string? refusal) =>
        await CheckAsync(Write(_objects, "pods", "{}", name: pod, user: Node, subresource: "eviction"), refusal);

    [Theory]
    [InlineData(0, null)]
    [InlineData(30, null)]
    [InlineData(31, "a grace period longer than the pod's own")]
    public async Task It_cannot_extend_the_grace_period_of_a_pod(int seconds, string? refusal)
    {
        var delete = Write(_objects, "pods", null, operation: AdmissionOperation.Delete, name: "near", user: Node);
        delete.Context.DeleteOptions = new() { GracePeriodSeconds = seconds };
        string eviction = $$"""{"deleteOptions":{"gracePeriodSeconds":{{seconds}} } }""";

        await CheckAsync(delete, refusal);
        await CheckAsync(Write(_objects, "pods", eviction, name: "near", user: Node, subresource: "eviction"), refusal);
    }

    [Theory]
    [InlineData("""{"propagationPolicy":"Background"}""", null)]
    [InlineData("""{"propagationPolicy":"Orphan"}""", "with the Background propagation policy")]
    [InlineData("""{"propagationPolicy":"Foreground"}""", "with the Background propagation policy")]
    [InlineData("""{"orphanDependents":true}""", "with the Background propagation policy")]
    public Task It_cannot_orphan_the_dependents_of_a_pod(string options, string? refusal) => CheckAsync(
        Write(_objects, "pods", $$"""{"deleteOptions":{{options}} }""", name: "near", user: Node, subresource: "eviction"), refusal);

    [Theory]
    [InlineData("orphan", "{}", null)]
    [InlineData("orphan", """{"propagationPolicy":"Background"}""", "cannot remove finalizers")]
    [InlineData("foregroundDeletion", """{"orphanDependents":false}""", "cannot remove finalizers")]
    public Task It_cannot_replace_the_propagation_policy_of_a_pod(string finalizer, string options, string? refusal)
    {
        _objects.With("", "pods",
            $$"""{"metadata":{"name":"kept","namespace":"default","finalizers":["{{finalizer}}"]},"spec":{"nodeName":"n1"} }""");
        return CheckAsync(
            Write(_objects, "pods", $$"""{"deleteOptions":{{options}} }""", name: "kept", user: Node, subresource: "eviction"), refusal);
    }

    [Fact]
    public Task It_cannot_remove_the_finalizers_of_a_pod() => CheckAsync(
        Write(_objects, "pods", """{"spec":{"nodeName":"n1","containers":[]}}""",
            old: """{"metadata":{"finalizers":["a/b"]},"spec":{"nodeName":"n1","containers":[]}}""", operation: AdmissionOperation.Update,
            name: "near", user: Node, subresource: "status"), "cannot remove finalizers");

    [Fact]
    public async Task It_cannot_evict_a_pod_that_is_created_after_the_check()
    {
        var plugin = new StolenNodes(new NodeRestriction(new FixedAuthorizer(AuthorizationDecision.NoOpinion())));
        var missing = Write(_objects, "pods", "{}", name: "new", user: Node, subresource: "eviction");
        Assert.True((await Assert.ThrowsAsync<StatusException>(() => plugin.ValidateAsync(missing, default).AsTask())).IsNotFound);

        var own = Write(_objects, "pods", "{}", name: "near", user: Node, subresource: "eviction");
        await plugin.ValidateAsync(own, default);
        _objects.With("", "pods", """{"metadata":{"name":"near","namespace":"default","uid":"next"},"spec":{"nodeName":"n2"}}""");
        var eviction = new SubresourceRequest(own.Context, own.Resource, own.Resource.Subresource("eviction")!, null!, own.Object);
        var refused = await Assert.ThrowsAsync<StatusException>(() => new PodEviction().HandleAsync(eviction, default).AsTask());
        Assert.True(refused.IsNotFound);
    }

    [Theory]
    [InlineData("n1", 109, null)]
    [InlineData("n2", 110, null)]
    [InlineData("n1", 110, "at most 110 mirror pods")]
    public async Task Its_mirror_pods_are_limited(string owner, int existing, string? refusal)
    {
        for (int i = 0; i < existing; i++) _objects.With("", "pods", Mirror($"m{i}", owner));
        await CheckAsync(Write(_objects, "pods", Mirror("new", "n1"), user: Node), refusal);

        static string Mirror(string name, string node) => $$$"""
            {"metadata":{"name":"{{{name}}}","namespace":"default","annotations":{"kubernetes.io/config.mirror":"x"},
             "ownerReferences":[{"apiVersion":"v1","kind":"Node","name":"n1","uid":"n1-uid","controller":true}]},
             "spec":{"nodeName":"{{{node}}}","containers":[]}}
            """;
    }

    [Theory]
    [InlineData("Running", "Failed", null)]
    [InlineData("Failed", "Failed", null)]
    [InlineData("Failed", "Running", "has terminated")]
    [InlineData("Succeeded", "Unknown", "has terminated")]
    public Task It_cannot_make_a_terminated_pod_count_toward_quotas_again(string before, string after, string? refusal)
    {
        static string In(string phase) => $$$"""{"metadata":{"name":"p"},"spec":{"nodeName":"n1"},"status":{"phase":"{{{phase}}}"}}""";
        return CheckAsync(
            Write(_objects, "pods", In(after), old: In(before), operation: AdmissionOperation.Update, user: Node, subresource: "status"),
            refusal);
    }

    [Theory]
    [InlineData("system:node:n1", "", null, "cannot add finalizers")]
    [InlineData("system:kube-proxy", "events.k8s.io", "[]", "cannot add finalizers")]
    [InlineData("system:node:n1", "", """["a/b"]""", null)]
    [InlineData("alice", "", null, null)]
    public Task It_cannot_add_finalizers_to_events(string user, string group, string? before, string? refusal)
    {
        static string With(string finalizers) => $$$"""{"metadata":{"name":"e","finalizers":{{{finalizers}}}}}""";
        return CheckAsync(Write(_objects, "events", With("""["a/b"]"""), group, old: before is null ? null : With(before),
            operation: before is null ? AdmissionOperation.Create : AdmissionOperation.Update, user: User(user, "system:nodes")), refusal);
    }

    [Theory]
    [InlineData("n1", "n1", true)]
    [InlineData("n1", "n1", true, "pvc-uid-1-n1")]
    [InlineData("n1", "n2", false)]
    [InlineData("claim-1", "claim-2", false)]
    [InlineData("default", "other", false)]
    [InlineData("uid-1", "uid-2", false)]
    [InlineData("standard", "foreign", false, "pvc-uid-1", "Immediate", "needs its own service account")]
    [InlineData("\"\"", "\"other\"", false)]
    [InlineData("\"\"", "\"pvc-uid-1\"", true)]
    [InlineData("selected-node", "other", false)]
    [InlineData("selected-node", "other", true, "pvc-uid-1", "Immediate")]
    [InlineData("selected-node", "other", false, "pvc-uid-1-n1", "Immediate")]
    public Task Its_provisioner_creates_volumes_only_for_claims_that_wait_for_it(string partOfClaim, string replacement, bool isAllowed,
        string name = "pvc-uid-1", string mode = "WaitForFirstConsumer", string refusal = "is waiting for one")
    {
        _objects.With("storage.k8s.io", "storageclasses", """{"metadata":{"name":"foreign"},"provisioner":"example.com/disk"}""")
            .With("storage.k8s.io", "storageclasses",
                $$"""{"metadata":{"name":"standard"},"provisioner":"mk.dev/local","volumeBindingMode":"{{mode}}"}""")
            .With("", "persistentvolumeclaims", """
                {"metadata":{"namespace":"default","name":"claim-1","uid":"uid-1",
                  "annotations":{"volume.kubernetes.io/selected-node":"n1"}},"spec":{"storageClassName":"standard","volumeName":""}}
                """.Replace(partOfClaim, replacement, StringComparison.Ordinal));
        var provisioner = new UserInfo
        {
            Name = "system:serviceaccount:kube-system:mk-local-provisioner",
            Extra = new Dictionary<string, IReadOnlyList<string>> { [UserInfo.NodeOfToken] = ["n1"] },
        };
        var volume = $$"""{"metadata":{"name":"{{name}}"},"spec":{"claimRef":{"namespace":"default","name":"claim-1","uid":"uid-1"} } }""";
        return CheckAsync(Write(_objects, "persistentvolumes", volume, ns: "", user: provisioner), isAllowed ? null : refusal);
    }

    private static async Task CheckAsync(AdmissionAttributes attributes, string? refusal)
    {
        var plugin = new StolenNodes(new NodeRestriction(new FixedAuthorizer(AuthorizationDecision.NoOpinion())));
        var error = await Record.ExceptionAsync(() => plugin.ValidateAsync(attributes, default).AsTask());
        if (refusal is null) Assert.Null(error);
        else Assert.Contains(refusal, Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
    }
}
