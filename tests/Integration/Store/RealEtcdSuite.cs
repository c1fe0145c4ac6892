using Grpc.Net.Client;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Store;

/// <summary>Runs the suites against Debian's etcd, which proves that they describe etcd.</summary>
public sealed class RealEtcd : IStoreUnderTest
{
    private EtcdProcess? _etcd;

    public GrpcChannel Channel => _etcd!.Channel;

    public string Address => _etcd!.Address;

    public async ValueTask InitializeAsync() => _etcd = await EtcdProcess.StartAsync();

    public async ValueTask DisposeAsync()
    {
        if (_etcd is not null) await _etcd.DisposeAsync();
    }
}

[Trait("Part", "long")]
public sealed class RealEtcdKvTests(RealEtcd store) : KvSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdLeaseTests(RealEtcd store) : LeaseSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdWatchTests(RealEtcd store) : WatchSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdLockTests(RealEtcd store) : LockSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdElectionTests(RealEtcd store) : ElectionSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdKvEdgeTests(RealEtcd store) : KvEdgeSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdWatchEdgeTests(RealEtcd store) : WatchEdgeSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdLeaseEdgeTests(RealEtcd store) : LeaseEdgeSuite(store), IClassFixture<RealEtcd>;

[Trait("Part", "long")]
public sealed class RealEtcdAuthTests(RealEtcd store) : AuthSuite(store), IClassFixture<RealEtcd>;
