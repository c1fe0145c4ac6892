using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.Admission;
using MiniKube.ControlPlane.ApiServer.Requests;
using MiniKube.Machinery.Api.Errors;
using static MiniKube.ApiServer.Tests.Fakes.Requests;

namespace MiniKube.ApiServer.Tests.Admission;

public sealed class PodResizeValidatorTests
{
    private readonly InMemoryObjects _objects = new InMemoryObjects()
        .With("", "nodes", """{"metadata":{"name":"n1"},"status":{"allocatable":{"cpu":"2","memory":"1Gi"}}}""")
        .With("", "nodes", """{"metadata":{"name":"w1","labels":{"kubernetes.io/os":"windows"}}}""");

    [Theory]
    [InlineData("n1", "2", null, null)]
    [InlineData("", "3", null, null)]
    [InlineData("n1", "3", "NodeCapacity", "node didn't have enough allocatable resources: cpu, requested: 3000, allocatable: 2000")]
    [InlineData("w1", "1", "UnsupportedPlatform", "pod resize is only supported on linux nodes, node \"w1\" is \"windows\"")]
    [InlineData("gone", "1", null, "node \"gone\" not found")]
    public async Task A_resize_must_be_possible_on_the_node(string node, string cpu, string? cause, string? why)
    {
        var write = Write(_objects, "pods", Pod(cpu, 2), old: Pod("100m", 1), operation: AdmissionOperation.Update, name: "p",
            subresource: "resize");

        var refusal = (StatusException?)await Record.ExceptionAsync(() => new PodResizeValidator().ValidateAsync(write, default).AsTask());

        Assert.Equal(why is null ? null : $"pods \"p\" is forbidden: {why}", refusal?.Message);
        Assert.Equal(cause, refusal?.Status.Details?.Causes?.SingleOrDefault()?.Reason);

        string Pod(string request, int generation) => $$"""
            {"metadata": {"name": "p", "generation": {{generation}} },
             "spec": {"nodeName": "{{node}}", "containers": [{"name": "a"}],
                      "initContainers": [{"name": "i", "resources": {"requests": {"cpu": "{{request}}"} } }]} }
            """;
    }
}
