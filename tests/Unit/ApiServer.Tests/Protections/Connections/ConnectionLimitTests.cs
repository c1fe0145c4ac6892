using MiniKube.ControlPlane.ApiServer.Protections.Connections;

namespace MiniKube.ApiServer.Tests.Protections.Connections;

public sealed class ConnectionLimitTests
{
    [Theory]
    [InlineData(0, 5000)]
    [InlineData(8192, 6144)]
    [InlineData(20_000, 15_000)]
    [InlineData(1_048_576, 30_000)]
    public void The_limit_follows_the_open_files(long files, long connections) => Assert.Equal(connections, ConnectionLimit.For(files));
}
