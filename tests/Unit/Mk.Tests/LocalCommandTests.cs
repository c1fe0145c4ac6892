namespace MiniKube.Mk.Tests;

[Collection(Collection)]
public sealed class LocalCommandTests : ApiCommandTests
{
    [Theory]
    [InlineData("deploy/op", "name the program after --")]
    [InlineData("deploy/op bin/manager", "expected one TYPE/NAME")]
    [InlineData("-- bin/missing", "bin/missing does not exist")]
    [InlineData("-- no-such-program", "not found in PATH")]
    [InlineData("-- /etc/passwd", "is not executable")]
    [InlineData("-- /etc", "is a folder")]
    [InlineData("--env =1 -- sh", "is not NAME=VALUE")]
    [InlineData("--answer db=x -- sh", "--answer: \"db\" is not [service/|pod/]NAME")]
    [InlineData("--answer db:80 -- sh", "--answer: the command is missing")]
    [InlineData("--answer db:80=x --answer db:80=y -- sh", "--answer names db:80 twice")]
    [InlineData("--answer db:80=x --host-network -- sh", "--answer cannot be used with --host-network")]
    [InlineData("--as me -- sh", "unknown flag: --as")]
    [InlineData("-n system -- sh --help", "mk up --simulated")]
    public async Task Bad_input_is_refused(string line, string message)
    {
        var (code, output, error) = await RunExactlyAsync(["local", KubeconfigFlag, .. line.Split(' ')]);

        Assert.Equal((1, ""), (code, output));
        Assert.Contains(message, error, StringComparison.Ordinal);
    }
}
