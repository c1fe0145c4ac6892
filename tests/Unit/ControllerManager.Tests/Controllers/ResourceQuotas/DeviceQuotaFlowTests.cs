using MiniKube.ControllerManager.Tests.World;

namespace MiniKube.ControllerManager.Tests.Controllers.ResourceQuotas;

public sealed class DeviceQuotaFlowTests
{
    [Fact]
    public async Task Claims_count_toward_an_extended_resource_once_their_class_provides_it()
    {
        await using var world = new ControllerWorld(new() { Process = new() { Controllers = ["resourcequota-controller"] } });
        await world.Api.ApplyAsync("""
            kind: ResourceQuota
            metadata: {name: q}
            spec: {hard: {requests.example.com/gpu: "9"}}
            ---
            kind: Pod
            metadata: {name: p}
            spec: {containers: [{name: c, resources: {requests: {example.com/gpu: "1"}}}]}
            ---
            kind: ResourceClaim
            metadata: {name: c}
            spec: {devices: {requests: [{exactly: {deviceClassName: gpu, count: 2}}]}}
            """);
        await UntilUsedAsync("1");

        await world.Api.ApplyAsync("kind: DeviceClass\nmetadata: {name: gpu}\nspec: {extendedResourceName: example.com/gpu}");

        await UntilUsedAsync("3");

        Task UntilUsedAsync(string count) => world.Api.UntilAsync(
            () => (string?)world.Api.All("resourcequotas")[0]["status"]?["used"]?["requests.example.com/gpu"] == count, $"{count} GPUs");
    }
}
