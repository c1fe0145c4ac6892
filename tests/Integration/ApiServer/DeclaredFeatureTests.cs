using MiniKube.Machinery.Api.Patch;

namespace MiniKube.Integration.Tests.ApiServer;

public sealed class DeclaredFeatureTests
{
    private const string Pods = "/api/v1/namespaces/default/pods";

    [Theory]
    [InlineData("", 403)]
    [InlineData("InPlacePodVerticalScalingInitContainers", 200)]
    public async Task An_init_container_is_resized_only_on_a_node_that_declares_the_feature(string feature, int code)
    {
        await using var api = await ServerWithStore.StartAsync(o => o with { Admission = new() { Disabled = ["ServiceAccount"] } });
        await api.PostAsync("/api/v1/nodes", $"metadata: {{name: a}}\nstatus: {{allocatable: {{cpu: 4}}, declaredFeatures: [{feature}]}}");
        await api.PostAsync(Pods, """
            metadata: {name: p}
            spec: {nodeName: a, containers: [{name: c, image: i}], initContainers: [{name: i, image: i, resources: {requests: {cpu: 1}}}]}
            """);
        await api.Server.GetAsync("/api/v1/nodes"); // waits for the cache

        var patch = ServerWithStore.Yaml("spec: {initContainers: [{name: i, resources: {requests: {cpu: 2}}}]}");
        var answer = await api.Server.SendAsync(HttpMethod.Patch, $"{Pods}/p/resize", patch, PatchMediaTypes.StrategicMerge);

        Assert.Equal(code, answer.Code);
    }
}
