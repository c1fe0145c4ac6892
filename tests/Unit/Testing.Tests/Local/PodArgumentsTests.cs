using MiniKube.Testing.Local;

namespace MiniKube.Testing.Tests.Local;

public sealed class PodArgumentsTests
{
    [Theory]
    [InlineData("/manager|--a", "--b=1", "go|run|./cmd", "--a|--b=1")]
    [InlineData("", "manager|--a", "bin/manager", "manager|--a")]
    [InlineData("", "/manager|--a", "bin/manager", "--a")]
    [InlineData("/manager", "--a|-v|1|--b=2|--c", "bin/manager|--v=5|--b|3|--a=false", "--c")]
    [InlineData("/op|start", "--a", "bin/op|start|--b", "--a")]
    [InlineData("/tini|--|/manager", "--a", "bin/manager", "--a")]
    [InlineData("java|-Xmx1g|-jar|/app.jar", "--a", "java|-jar|target/op.jar", "--a")]
    [InlineData("python3|-m|op", "--a", "python|op.py", "--a")]
    [InlineData("kopf|run|/src/op.py", "--a", "kopf|run|op.py", "--a")]
    [InlineData("/bin/sh|-ec", "exec /manager \\\n  --a=:80\n", "bin/manager", "--a=:80")]
    [InlineData("sh|-c", "setup && /manager --a", "bin/manager", null)]
    public void The_program_gets_what_it_does_not_have(string command, string arguments, string local, string? expected)
    {
        var program = new LocalProgram(Split(local)[0], Split(local)[1..]);

        Assert.Equal(expected?.Split('|'), PodArguments.For(program, Split(command), Split(arguments))?.ToArray());
        Assert.Empty(PodArguments.For(program with { UsePodArguments = false }, Split(command), Split(arguments))!);
    }

    private static string[] Split(string words) => words.Split('|', StringSplitOptions.RemoveEmptyEntries);
}
