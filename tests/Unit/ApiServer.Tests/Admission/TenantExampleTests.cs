using MiniKube.Machinery.Api.Schema.Yaml;

namespace MiniKube.ApiServer.Tests.Admission;

/// <summary>kubectl creates the objects of deploy/examples/tenant.yaml one after the other.</summary>
public sealed class TenantExampleTests
{
    [Fact]
    public void The_tenant_gets_access_after_all_restrictions_exist()
    {
        var objects = YamlDocuments.Parse(File.ReadAllText(Path.Combine(AppContext.BaseDirectory, "manifests", "tenant.yaml")));
        Assert.Equal("RoleBinding", Assert.Single(objects.Select(o => (string?)o["kind"]).SkipWhile(kind => kind != "RoleBinding")));
    }
}
