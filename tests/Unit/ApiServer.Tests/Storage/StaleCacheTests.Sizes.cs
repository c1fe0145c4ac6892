using System.Text.Json.Nodes;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Objects;
using MiniKube.ControlPlane.ApiServer.Registry;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.Storage;

public sealed partial class StaleCacheTests
{
    [Fact]
    public async Task A_node_cannot_take_the_room_that_cordoning_needs()
    {
        Assert.Equal(413, (await Assert.ThrowsAsync<StatusException>(() => CreateNodeAsync(1_500_000))).Code);
        var taints = string.Join(',', Enumerable.Range(0, 9999).Select(n => $$"""{"key":"k{{n}}","effect":"NoSchedule"}"""));
        Assert.Equal(413, (await Assert.ThrowsAsync<StatusException>(() => CreateNodeAsync(1, taints))).Code);
        await CreateNodeAsync(1_400_000);

        Task CreateNodeAsync(int size, string taints = "") => _storage.Registry.CreateAsync(
            Requests.Context(new InMemoryObjects(), "", "nodes", ns: "", user: Requests.User("system:node:n", "system:nodes")),
            new ApiObject(Requests.Json($$$"""
                {"apiVersion":"v1","kind":"Node","metadata":{"name":"n"},
                 "spec":{"taints":[{{{taints}}}],"providerID":"{{{new string('x', size)}}}"}}
                """)), NoAdmission.Instance, default);
    }

    [Fact]
    public async Task The_owner_of_a_pod_cannot_take_the_room_of_its_status()
    {
        string more = new('x', 100_000);
        Assert.Equal(413, (await Assert.ThrowsAsync<StatusException>(() => CreatePodAsync(1_100_000))).Code);
        await CreatePodAsync(1_000_000);
        var refusal = await Assert.ThrowsAsync<StatusException>(
            () => ChangePodAsync("", pod => pod["metadata"]!["annotations"] = new JsonObject { ["a"] = more }));
        Assert.Equal(413, refusal.Code);
        await ChangePodAsync("status", pod => pod["status"]!["message"] = more);
        await ChangePodAsync("", pod => pod["metadata"]!.AsObject().Remove("finalizers"));

        Task CreatePodAsync(int size) => _storage.Registry.CreateAsync(Requests.Context(new InMemoryObjects(), "", "pods"),
            new ApiObject(Requests.Json($$$"""
                {"apiVersion":"v1","kind":"Pod","metadata":{"name":"p","finalizers":["a/b"]},
                 "spec":{"containers":[{"name":"c","image":"i","args":["{{{new string('x', size)}}}"]}]}}
                """)), NoAdmission.Instance, default);

        Task ChangePodAsync(string subresource, Action<JsonObject> change) => _storage.Registry.UpdateAsync(
            Requests.Context(new InMemoryObjects(), "", "pods", "update", name: "p", subresource: subresource),
            new UpdateRequest
            {
                Namespace = "default",
                Name = "p",
                Change = old =>
                {
                    change(old!.Edit());
                    return ValueTask.FromResult(old);
                },
            }, NoAdmission.Instance, default);
    }
}
