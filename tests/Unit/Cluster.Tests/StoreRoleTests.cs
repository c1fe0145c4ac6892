using MiniKube.Machinery.Cluster.Observation;

namespace MiniKube.Cluster.Tests;

public sealed class StoreRoleTests
{
    [Theory]
    [InlineData(1, 1, 0, "leader (term 7)")]
    [InlineData(1, 0, 0, "follower")]
    [InlineData(1, 0, 1, "learner")]
    [InlineData(0, 0, 0, "no leader (term 7)")]
    public void Role_of_a_member_is_read_from_its_metrics(int hasLeader, int isLeader, int isLearner, string role) =>
        Assert.Equal(role, RoleReader.StoreRole($$"""
            # HELP etcd_server_has_leader Whether a leader is known.
            # TYPE etcd_server_has_leader gauge
            etcd_server_has_leader {{hasLeader}}
            etcd_server_is_leader {{isLeader}}
            etcd_server_is_learner {{isLearner}}
            mk_store_term 7
            etcd_disk_wal_fsync_duration_seconds_bucket{le="0.001"} 12

            """));
}
