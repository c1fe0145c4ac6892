using Microsoft.AspNetCore.Http;
using MiniKube.ApiServer.Tests.Fakes;
using MiniKube.ControlPlane.ApiServer.FlowControl;
using MiniKube.Machinery.Api.Errors;

namespace MiniKube.ApiServer.Tests.FlowControl;

public sealed class InFlightLimitsTests
{
    [Fact]
    public async Task Reads_and_writes_have_separate_limits_that_spare_watches_and_administrators()
    {
        var gate = Gate(maxReads: 1, maxWrites: 1);
        using var read = await EnterAsync(gate, "list");
        using var write = await EnterAsync(gate, "create");
        using var watch = await EnterAsync(gate, "watch");
        (await EnterAsync(gate, "get", "system:masters")).Dispose();
        Assert.Equal(429, (await Assert.ThrowsAsync<StatusException>(() => EnterAsync(gate, "get"))).Code);

        read.Dispose();
        read.Dispose();
        using var next = await EnterAsync(gate, "get");
        await Assert.ThrowsAsync<StatusException>(() => EnterAsync(gate, "get"));
        await Assert.ThrowsAsync<StatusException>(() => EnterAsync(gate, "delete"));
    }

    [Fact]
    public async Task Zero_is_no_limit() => Assert.Null(await Record.ExceptionAsync(() => EnterAsync(Gate(0, 1), "get")));

    private static FlowGate Gate(int maxReads, int maxWrites) =>
        new(null!, null!, TimeProvider.System) { Replacement = new InFlightLimits(maxReads, maxWrites) };

    private static async Task<AdmittedRequest> EnterAsync(FlowGate gate, string verb, params string[] groups) =>
        await gate.EnterAsync(new DefaultHttpContext(), new FlowRequest(Requests.User("alice", groups), verb, "", "pods", "", ""), 1);
}
