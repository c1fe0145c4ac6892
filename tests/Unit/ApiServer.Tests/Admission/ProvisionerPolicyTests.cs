using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization;
using MiniKube.ControlPlane.ApiServer.Identity;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>The policy in deploy/manifests/storage.yaml: the provisioner's token, which a stolen node can get, only changes volumes of that
/// node.</summary>
public sealed class ProvisionerPolicyTests
{
    private const string Mine = """
        {"metadata":{"name":"pvc-UID","annotations":{"pv.kubernetes.io/provisioned-by":"mk.dev/local"}},
         "spec":{"local":{"path":"/volumes/node-1/pvc-UID"},"claimRef":{"name":"c","uid":"UID"},
          "nodeAffinity":{"required":{"nodeSelectorTerms":[
           {"matchExpressions":[{"key":"kubernetes.io/hostname","operator":"In","values":["node-1"]}]}]}}}}
        """;

    private const string Selected = "\"annotations\":{\"volume.kubernetes.io/selected-node\":\"node-1\"}";

    private static readonly UserInfo Provisioner = new()
    {
        Name = "system:serviceaccount:kube-system:mk-local-provisioner",
        Extra = new Dictionary<string, IReadOnlyList<string>> { ["authentication.kubernetes.io/node-name"] = ["node-1"] },
    };

    private readonly InMemoryObjects _objects = new InMemoryObjects().With("", "namespaces", """{"metadata":{"name":"default"}}""");

    public ProvisionerPolicyTests() => ManifestPolicies.AddTo(_objects, "storage.yaml");

    [Theory]
    [InlineData(Mine, null, true)]
    [InlineData(Mine, Mine, true)]
    [InlineData(null, Mine, true)]
    [InlineData("""{"metadata":{"name":"pvc-1"},"spec":{"local":{"path":"/volumes/node-1/pvc-1"}}}""", null, false)]
    [InlineData("""{"metadata":{"name":"evil"},"spec":{"hostPath":{"path":"/"}}}""", null, false)]
    [InlineData("""{"metadata":{"name":"evil"},"spec":{"local":{"path":"/etc"}}}""", null, false)]
    [InlineData("""{"metadata":{"name":"pvc-2"},"spec":{"local":{"path":"/volumes/node-2/pvc-2"}}}""", null, false)]
    [InlineData(null, """{"metadata":{"name":"pvc-2"},"spec":{"local":{"path":"/volumes/node-2/pvc-2"}}}""", false)]
    [InlineData(Mine, """{"metadata":{"name":"pvc-1"},"spec":{"nfs":{"path":"/"}}}""", false)]
    public Task Volumes(string? now, string? old, bool isAllowed) => CheckAsync("persistentvolumes", now, old, isAllowed);

    [Theory]
    [InlineData("\"claimRef\":{\"name\":\"c\",\"uid\":\"UID\"},", "")]
    [InlineData(",\"uid\":\"UID\"", "")]
    [InlineData("[\"node-1\"]", "[\"node-1\",\"node-2\"]")]
    [InlineData("\"nodeSelectorTerms\":[", "\"nodeSelectorTerms\":[{},")]
    [InlineData("mk.dev/local", "example.com/disk")]
    public async Task A_volume_cannot_be_offered_to_other_claims_or_nodes(string part, string replacement)
    {
        var trap = Mine.Replace(part, replacement, StringComparison.Ordinal);
        await CheckAsync("persistentvolumes", trap, null, isAllowed: false);
        await CheckAsync("persistentvolumes", trap, Mine, isAllowed: false);
    }

    [Theory]
    [InlineData("pvc-UID", "pvc-UID-node-1", true)]
    [InlineData("pvc-UID", "pvc-UID-node-2", false)]
    [InlineData("UID", "UID-node-2", false)]
    public Task A_volume_cannot_take_the_name_that_another_node_would_use(string part, string replacement, bool isAllowed) =>
        CheckAsync("persistentvolumes", Mine.Replace(part, replacement, StringComparison.Ordinal), null, isAllowed);

    [Theory]
    [InlineData("""{"metadata":{"name":"a","ownerReferences":[{"uid":"none"}]},"spec":{}}""", """{"metadata":{"name":"a"},"spec":{}}""", false)]
    [InlineData("""{"metadata":{"name":"a","labels":{"a":"b"}},"spec":{}}""", """{"metadata":{"name":"a"},"spec":{}}""", false)]
    [InlineData("""{"metadata":{"name":"a"},"spec":{}}""", """{"metadata":{"name":"a","annotations":{"a":"b"}},"spec":{}}""", false)]
    [InlineData("{\"metadata\":{\"name\":\"a\"},\"spec\":{}}", "{\"metadata\":{\"name\":\"a\"," + Selected + "},\"spec\":{}}", true)]
    [InlineData("{\"metadata\":{\"name\":\"a\"},\"spec\":{\"volumeName\":\"x\"}}", "{\"metadata\":{\"name\":\"a\"," + Selected + "},\"spec\":{}}", false)]
    [InlineData("{\"metadata\":{\"name\":\"a\"},\"spec\":{}}", "{\"metadata\":{\"name\":\"a\",\"finalizers\":[\"x/y\"]},\"spec\":{}}", false)]
    [InlineData("{\"metadata\":{\"name\":\"a\"},\"spec\":{}}",
        "{\"metadata\":{\"name\":\"a\",\"annotations\":{\"volume.kubernetes.io/selected-node\":\"node-2\"}},\"spec\":{}}", false)]
    [InlineData("{\"metadata\":{\"name\":\"a\"," + Selected + "},\"spec\":{}}", "{\"metadata\":{\"name\":\"a\"},\"spec\":{}}", false)]
    public Task Claims(string now, string old, bool isAllowed) => CheckAsync("persistentvolumeclaims", now, old, isAllowed);

    /// <summary>Each apply could add a field manager, until the claim is too large to be scheduled.</summary>
    [Theory]
    [InlineData("", "")]
    [InlineData("", "status")]
    [InlineData("," + Selected, "")]
    public Task A_write_to_a_claim_must_change_it(string metadata, string subresource)
    {
        var claim = $$"""{"metadata":{"name":"a"{{metadata}} },"spec":{} }""";
        return CheckAsync("persistentvolumeclaims", claim, claim, isAllowed: false, subresource);
    }

    [Theory]
    [InlineData("1Gi", "2Gi", "", "mk.dev/local", true)]
    [InlineData("2Gi", "2Gi", "", "mk.dev/local", false)]
    [InlineData("1Gi", "1Ti", "", "mk.dev/local", false)]
    [InlineData("2Gi", "1", "", "mk.dev/local", false)]
    [InlineData("3Gi", "2Gi", "", "mk.dev/local", false)]
    [InlineData("1Gi", "2Gi", ",\"accessModes\":[\"ReadWriteMany\"]", "mk.dev/local", false)]
    [InlineData("1Gi", "2Gi", "", "example.com/disk", false)]
    public Task A_claim_only_grows_to_what_it_requests(string old, string now, string more, string provisioner, bool isAllowed)
    {
        string Claim(string size, string status) => $$"""
            {"metadata":{"name":"a","annotations":{"volume.kubernetes.io/storage-provisioner":"{{provisioner}}"} },
             "spec":{"resources":{"requests":{"storage":"2Gi"} } },"status":{"phase":"Bound","capacity":{"storage":"{{size}}"}{{status}} } }
            """;
        return CheckAsync("persistentvolumeclaims", Claim(now, more), Claim(old, ""), isAllowed, "status");
    }

    [Theory]
    [InlineData("limited", "kubernetes.io/pvc-protection", true)]
    [InlineData("limited", "a/b", false)]
    [InlineData("standard", "a/b", true)]
    public async Task A_tenant_cannot_remove_the_protection_of_a_limited_claim(string storageClass, string finalizer, bool isAllowed)
    {
        const string Resource = "persistentvolumeclaims";
        string? Claim(string kept) =>
            WithKind($$"""{"metadata":{"name":"a","finalizers":["{{kept}}"]},"spec":{"storageClassName":"{{storageClass}}"} }""", Resource);
        var write = Requests.Write(_objects, Resource, Claim(finalizer), old: Claim("kubernetes.io/pvc-protection"),
            user: new UserInfo { Name = "tenant" }, operation: AdmissionOperation.Update);
        var error = await Record.ExceptionAsync(async () => await ManifestPolicies.Plugin(_objects).ValidateAsync(write, default));
        if (isAllowed) Assert.Null(error);
        else Assert.Contains("must keep the finalizer", error?.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(""","deletionTimestamp":"2026-01-01T00:00:00Z" """, true)]
    public async Task A_component_can_leave_a_limited_claim_unprotected_only_if_it_is_being_deleted(string deletion, bool isAllowed)
    {
        const string Resource = "persistentvolumeclaims";
        string? Claim(string finalizers) => WithKind(
            $$"""{"metadata":{"name":"a","finalizers":[{{finalizers}}]{{deletion}} },"spec":{"storageClassName":"limited"} }""", Resource);
        var write = Requests.Write(_objects, Resource, Claim(""), old: Claim("\"kubernetes.io/pvc-protection\""),
            operation: AdmissionOperation.Update);
        var plugin = ManifestPolicies.Plugin(_objects, new FixedAuthorizer(AuthorizationDecision.Allow()));
        Assert.Equal(isAllowed, await Record.ExceptionAsync(async () => await plugin.ValidateAsync(write, default)) is null);
    }

    private async Task CheckAsync(string resource, string? now, string? old, bool isAllowed, string subresource = "")
    {
        var plugin = ManifestPolicies.Plugin(_objects);
        var write = Requests.Write(_objects, resource, WithKind(now, resource), old: WithKind(old, resource), user: Provisioner,
            subresource: subresource,
            ns: resource == "persistentvolumes" ? "" : "default", operation: old is null ? AdmissionOperation.Create : now is null ? AdmissionOperation.Delete : AdmissionOperation.Update);
        var error = await Record.ExceptionAsync(async () => await plugin.ValidateAsync(write, default));
        if (isAllowed) Assert.Null(error);
        else Assert.Contains("the provisioner of a node can only", Assert.IsType<StatusException>(error).Message, StringComparison.Ordinal);
    }

    private static string? WithKind(string? obj, string resource) => obj is null ? null
        : $"{{\"apiVersion\":\"v1\",\"kind\":\"{(resource == "persistentvolumes" ? "PersistentVolume" : "PersistentVolumeClaim")}\",{obj[1..]}"
            .Replace("UID", "11111111-2222-3333-4444-555555555555", StringComparison.Ordinal);
}
