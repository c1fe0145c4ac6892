using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Authorization.Rbac;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.ControlPlane.ApiServer.Resources;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>Alice may delete ConfigMaps, and update the finalizers of Deployments.</summary>
public sealed class OwnerPermissionsTests
{
    private const string Rbac = "rbac.authorization.k8s.io";
    private const string Loose = """{"apiVersion":"apps/v1","kind":"DaemonSet","name":"a","uid":"1"}""";
    private const string Blocks = """{"apiVersion":"apps/v1","kind":"DaemonSet","name":"a","uid":"1","blockOwnerDeletion":true}""";
    private const string MayBlock = """{"apiVersion":"apps/v1","kind":"Deployment","name":"a","uid":"2","blockOwnerDeletion":true}""";
    private const string Unknown = """{"apiVersion":"a.io/v1","kind":"Widget","name":"a","uid":"3","blockOwnerDeletion":true}""";

    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With(Rbac, "clusterroles", """
            {"metadata":{"name":"a"},"rules":[{"verbs":["delete"],"apiGroups":[""],"resources":["configmaps"]},
             {"verbs":["update"],"apiGroups":["apps"],"resources":["deployments/finalizers"]}]}
            """)
        .With(Rbac, "clusterrolebindings",
            """{"metadata":{"name":"a"},"roleRef":{"kind":"ClusterRole","name":"a"},"subjects":[{"kind":"User","name":"alice"}]}""");

    [Theory]
    [InlineData("secrets", null, Loose, "^$")]
    [InlineData("secrets", null, MayBlock, "^$")]
    [InlineData("secrets", Blocks, Blocks, "^$")]
    [InlineData("secrets", "", Loose, "a resource you can't delete")]
    [InlineData("configmaps", Blocks, $"{Blocks},{MayBlock}", "^$")]
    [InlineData("configmaps", Loose, Blocks, "you can't set finalizers on")]
    [InlineData("configmaps", null, Unknown, "cannot find RESTMapping for APIVersion a.io/v1 Kind Widget")]
    public async Task New_owners_need_permissions(string resource, string? before, string now, string refusal)
    {
        var plugin = new OwnerPermissions(new RbacAuthorizer(_objects),
            (version, kind, _) => new(ResourceTable.All.FirstOrDefault(r => r.GroupVersion == version && r.Kind == kind)));
        var write = Requests.Write(_objects, resource, Json(now), old: before is null ? null : Json(before),
            operation: before is null ? AdmissionOperation.Create : AdmissionOperation.Update);

        Assert.Matches(refusal, (await Record.ExceptionAsync(() => plugin.ValidateAsync(write, default).AsTask()))?.Message ?? "");
    }

    private static string Json(string owners) => $$"""{"metadata":{"name":"x","ownerReferences":[{{owners}}]} }""";
}
