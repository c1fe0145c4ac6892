namespace MiniKube.Benchmarks.Tests;

public sealed class ProgramVersionTests
{
    [Fact]
    public void The_version_is_the_first_line() =>
        Assert.Equal("etcd Version: 3.4.16", ProgramVersion.Read("etcd", "program", "etcd Version: 3.4.16\nGit SHA: 1\n"));

    [Theory]
    [InlineData("etcd", "mk-store v1.36.0", "")]
    [InlineData("etcd", "etcdctl version: 3.6.13", "")]
    [InlineData("host", "true (GNU coreutils) 9.1", "mk-testing-host")]
    [InlineData("store", "", "")]
    public void Another_program_is_refused_by_its_flag(string flag, string output, string beginning) => Assert.StartsWith($"--{flag}: ",
        Assert.Throws<OptionException>(() => ProgramVersion.Read(flag, "program", output, beginning)).Message, StringComparison.Ordinal);
}
