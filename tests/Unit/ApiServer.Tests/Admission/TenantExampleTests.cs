using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.Machinery.Formats.Yaml;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>kubectl creates the objects of deploy/examples/tenant.yaml one after the other.</summary>
public sealed class TenantExampleTests
{
    [Fact]
    public void The_tenant_gets_access_after_all_restrictions_exist() =>
        Assert.Equal("RoleBinding", Assert.Single(Example().Select(o => (string?)o["kind"]).SkipWhile(kind => kind != "RoleBinding")));

    [Theory]
    [InlineData("", true)]
    [InlineData("gold", false)]
    public async Task A_claim_cannot_name_an_attributes_class(string name, bool isAllowed)
    {
        var objects = new InMemoryObjects();
        foreach (var quota in Example().Where(o => (string?)o["kind"] == "ResourceQuota"))
            objects.With("", "resourcequotas", quota.ToJsonString());
        var write = Requests.Write(objects, "persistentvolumeclaims", ns: "tenant-a", body: $$"""
            {"metadata":{"name":"c","namespace":"tenant-a"},"spec":{"storageClassName":"limited","volumeAttributesClassName":"{{name}}"} }
            """);

        var error = await Record.ExceptionAsync(() => new ResourceQuotaPlugin(objects).ValidateAsync(write, default).AsTask());

        if (isAllowed) Assert.Null(error);
        else Assert.Contains("exceeded quota: no-volume-attributes-classes", error?.Message, StringComparison.Ordinal);
    }

    private static IReadOnlyList<JsonNode> Example() =>
        YamlDocuments.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "manifests", "tenant.yaml")));
}
