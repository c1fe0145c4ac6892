using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Authorization.Bootstrap;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Rbac;

namespace MiniKube.ApiServer.Tests.Authorization;

/// <summary>Kubernetes' manifest for a cloud controller manager creates a binding with the name that earlier releases used.</summary>
public sealed class RenamedBindingTests
{
    private const string Group = "rbac.authorization.k8s.io";
    private const string Name = "system:cloud-controller-manager";
    private const string Released = $$$"""
        {"metadata":{"name":"{{{Name}}}","labels":{"kubernetes.io/bootstrapping":"rbac-defaults"},
         "annotations":{"rbac.authorization.kubernetes.io/autoupdate":"true"}},
         "roleRef":{"apiGroup":"{{{Group}}}","kind":"ClusterRole","name":"{{{Name}}}"},
         "subjects":[{"kind":"User","apiGroup":"{{{Group}}}","name":"{{{Name}}}"}]}
        """;

    private readonly InMemoryObjects _objects = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_name_is_free_and_the_component_has_its_role(bool isUpgrade)
    {
        if (isUpgrade) _objects.With(Group, "clusterrolebindings", Released);

        List<ClusterRoleBinding> bindings = await BootstrapAsync();

        Assert.DoesNotContain(bindings, b => b.Name == Name);
        Assert.Equal(Name, Assert.Single(Assert.Single(bindings, b => b.RoleRef?.Name == Name).Subjects!).Name);
    }

    [Theory]
    [InlineData("\"subjects\":[", "\"subjects\":[{\"kind\":\"ServiceAccount\",\"namespace\":\"kube-system\",\"name\":\"cloud\"},")]
    [InlineData("autoupdate\":\"true", "autoupdate\":\"false")]
    [InlineData("kubernetes.io/bootstrapping", "mine")]
    [InlineData("\"ClusterRole\",\"name\":\"" + Name, "\"ClusterRole\",\"name\":\"cluster-admin")]
    public async Task A_binding_that_an_administrator_has_changed_or_created_is_kept(string released, string changed)
    {
        string edited = Released.Replace(released, changed, StringComparison.Ordinal);
        _objects.With(Group, "clusterrolebindings", edited);
        JsonObject? before = await FindAsync();

        List<ClusterRoleBinding> bindings = await BootstrapAsync();

        Assert.True(JsonNode.DeepEquals(before, await FindAsync()));
        Assert.Contains(bindings, b => b.Name != Name && b.RoleRef?.Name == Name);
    }

    private async Task<JsonObject?> FindAsync() =>
        (await _objects.FindAsync(_objects.Resource(Group, "clusterrolebindings"), "", Name, default))?.Parse();

    private async Task<List<ClusterRoleBinding>> BootstrapAsync()
    {
        await new RbacBootstrap(_objects, _objects).RunAsync(default);
        var snapshot = await _objects.SnapshotAsync(_objects.Resource(Group, "clusterrolebindings"), default);
        return [.. snapshot.Items.Range().Select(b => b.As<ClusterRoleBinding>())];
    }
}
