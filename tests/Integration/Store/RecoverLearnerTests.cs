using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Store;

/// <summary>The only voter is lost, and its learner is left.</summary>
public sealed class RecoverLearnerTests
{
    [Fact]
    public async Task Force_new_cluster_makes_the_learner_a_voter()
    {
        using var folder = new TemporaryFolder();
        await using var voter = new OurMember(folder["voter"]);
        await using var learner = new OurMember(folder["learner"]);
        await voter.StartAsync();
        await voter.EtcdctlAsync("member", "add", "two", "--learner", $"--peer-urls={learner.Peer}");
        await voter.PutUntilDoneAsync("key", "1");
        string[] flags =
        [
            "--name=two", $"--data-dir={learner.DataFolder}", $"--initial-cluster=one={voter.Peer},two={learner.Peer}",
            $"--initial-advertise-peer-urls={learner.Peer}", "--initial-cluster-state=existing",
        ];
        await using (var process = ChildProcess.Start(OurMember.Binary, [.. flags, .. learner.Listening]))
        {
            await process.WaitUntilAsync(() => HasKeyAsync(learner));
        }
        await voter.KillAsync();

        await learner.StartAsync([.. flags, "--force-new-cluster"]);

        await learner.PutUntilDoneAsync("after", "1");
        Assert.True(await HasKeyAsync(learner));
    }

    private static async Task<bool> HasKeyAsync(OurMember member)
    {
        try
        {
            return (await member.Kv.RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("key"), Serializable = true })).Count == 1;
        }
        catch (RpcException)
        {
            return false;
        }
    }
}
