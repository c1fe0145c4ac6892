using System.Diagnostics;
using System.Text.Json;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Cli.Mk.Needs;
using MiniKube.Cli.Mk.Parsing;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Mk.Tests.Needs;

/// <summary>The state folder is that of a member whose address this machine lacks. It has no authority, so nothing is contacted.</summary>
public sealed class MemberProofTests : IDisposable
{
    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-copy-").FullName);

    public MemberProofTests() => File.WriteAllText(_paths.SpecFile, JsonSerializer.Serialize(
        new ClusterSpec { Machine = new() { Name = "m1", Address = "127.0.0.99", IsControlPlane = true } }, JsonSerializerOptions.Web));

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Theory]
    [InlineData("up")]
    [InlineData("start kubelet")]
    [InlineData("upgrade")]
    [InlineData("join 127.0.0.1")]
    [InlineData("shutdown m1")]
    [InlineData("certs renew")]
    [InlineData("token delete abcdef")]
    [InlineData("store delete / --prefix")]
    [InlineData("store members remove store-m1")]
    [InlineData("store backups create --backup-url s3://bucket/m1")]
    public void A_machine_that_may_be_a_copy_does_not_act_as_the_member(string line) => Assert.Contains("may be a copy of m1",
        Assert.Throws<CommandException>(() => MemberProof.Require(Parse(line))).Message, StringComparison.Ordinal);

    [Fact]
    public async Task The_program_asks_for_the_proof_before_it_removes_a_member()
    {
        string[] words = ["store", "members", "remove", "store-m1", "--state", _paths.Root];
        using var process = Process.Start(new ProcessStartInfo(TestedPrograms.PathOf("mk"), words) { RedirectStandardError = true })!;

        Assert.Contains("may be a copy of m1", await process.StandardError.ReadToEndAsync(), StringComparison.Ordinal);
        await process.WaitForExitAsync();
        Assert.Equal(1, process.ExitCode);
    }

    [Theory]
    [InlineData("reset")]
    [InlineData("doctor")]
    [InlineData("down --wipe")]
    [InlineData("init --address 127.0.0.1")]
    [InlineData("store recover --yes")]
    [InlineData("store snapshot save file")]
    public void It_can_be_examined_cleared_and_moved(string line) => Assert.Null(Record.Exception(() => MemberProof.Require(Parse(line))));

    [Fact]
    public void A_copy_whose_original_answers_cannot_move() =>
        Assert.All(MemberProof.Moving, command => Assert.False(MemberProof.Allows(Standing.Copy, command)));

    [Fact]
    public void The_exceptions_are_commands() => Assert.Empty(MemberProof.Harmless.Concat(MemberProof.Moving)
        .Except(CommandTree.Build(TimeProvider.System, MkKinds.Table).Descendants().Select(c => c.FullName())));

    private System.CommandLine.ParseResult Parse(string line) =>
        CommandRunner.Parse(CommandTree.Build(TimeProvider.System, MkKinds.Table), [.. line.Split(' '), "--state", _paths.Root]);
}
