using System.Diagnostics;
using MiniKube.Node.Kubelet.Eviction;

namespace MiniKube.Kubelet.Tests.Eviction;

public sealed class SessionIdTests
{
    [Fact]
    public async Task The_id_of_a_session_is_in_use_after_its_leader_has_ended()
    {
        var start = new ProcessStartInfo("setsid", ["sh", "-c", "read line; exec 3<&0; cat <&3 &"]) { RedirectStandardInput = true };
        using var leader = Process.Start(start)!;
        await using var input = leader.StandardInput;
        Assert.DoesNotContain(leader.Id, NodeRoomReader.LeaderlessIds());
        await input.WriteLineAsync();
        await leader.WaitForExitAsync();
        Assert.Contains(leader.Id, NodeRoomReader.LeaderlessIds());
    }
}
