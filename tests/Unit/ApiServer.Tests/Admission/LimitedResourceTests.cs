using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Hosting.Options;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class LimitedResourceTests : IDisposable
{
    private const string Gold = "gold.storageclass.storage.k8s.io/requests.storage";
    private const string GoldClaim = """{"storageClassName":"gold","resources":{"requests":{"storage":"1Gi"}}}""";
    private const string Limits = """
        [{resource: pods, matchScopes: [{scopeName: PriorityClass, operator: In, values: [high, top]}]},
         {resource: persistentvolumeclaims, matchContains: [gold.storageclass.storage.k8s.io/requests]}]
        """;

    private readonly string _file = Path.GetTempFileName();

    public void Dispose() => File.Delete(_file);

    [Theory]
    [InlineData("pods", """{"priorityClassName":"low"}""", "{}", null)]
    [InlineData("pods", """{"priorityClassName":"high"}""", "{}", "to match these scopes: [{PriorityClass In [high top]}]")]
    [InlineData("pods", """{"priorityClassName":"high"}""", """{"hard":{"pods":"9"}}""", "to match these scopes")]
    [InlineData("pods", """{"priorityClassName":"high"}""", """{"scopes":["PriorityClass"]}""", null)]
    [InlineData("persistentvolumeclaims", GoldClaim, """{"hard":{"requests.storage":"9Gi"}}""", $"to consume: {Gold}")]
    [InlineData("persistentvolumeclaims", GoldClaim, $$"""{"hard":{"{{Gold}}":"9Gi"} }""", null)]
    public async Task A_limited_resource_needs_a_quota(string resource, string spec, string quota, string? refusal)
    {
        var objects = new InMemoryObjects()
            .With("", "resourcequotas", $$"""{"metadata":{"name":"q","namespace":"default"},"spec":{{quota}} }""");
        var plugin = new ResourceQuotaPlugin(objects) { LimitedResources = Load(Limits) };
        var request = Requests.Write(objects, resource, $$"""{"metadata":{"name":"a","namespace":"default"},"spec":{{spec}} }""");

        var failure = await Record.ExceptionAsync(() => plugin.ValidateAsync(request, default).AsTask());

        if (refusal is null) Assert.Null(failure);
        else Assert.Contains($"insufficient quota {refusal}", Assert.IsType<StatusException>(failure).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("[{matchContains: [cpu]}]", "limitedResources[0].resource: Required value")]
    [InlineData("[{resource: pods, matchScopes: [{scopeName: Priority}]}]", "matchScopes[0].scopeName: Unsupported value")]
    [InlineData("[{resource: pods, matchScopes: [{scopeName: PriorityClass}]}]", "matchScopes[0].operator: Unsupported value")]
    public void A_limit_that_would_have_no_effect_is_refused(string limits, string message) =>
        Assert.Contains(message, Assert.Throws<ConfigurationException>(() => Load(limits)).Message, StringComparison.Ordinal);

    private LimitedResource[] Load(string limits)
    {
        File.WriteAllText(_file, $"""
            apiVersion: apiserver.config.k8s.io/v1
            kind: AdmissionConfiguration
            plugins:
            - name: ResourceQuota
              configuration:
                apiVersion: apiserver.config.k8s.io/v1
                kind: ResourceQuotaConfiguration
                limitedResources: {limits.ReplaceLineEndings("")}
            """);
        return AdmissionConfiguration.Load(_file, TimeProvider.System).LimitedResources;
    }
}
