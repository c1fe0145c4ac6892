using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands.Machines;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Machinery.Client.Rest;
using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Joining;
using MiniKube.Machinery.Cluster.Pki;
using MiniKube.Machinery.Cluster.Planning;

namespace MiniKube.Mk.Tests;

public sealed class MachineCommandsTests : IDisposable
{
    private static readonly MachineSpec First = new() { Name = "m1", Address = "192.0.2.1", IsControlPlane = true, Version = "0.2.0" };

    private readonly ClusterPaths _paths = new(Directory.CreateTempSubdirectory("mk-machine").FullName);

    public void Dispose() => Directory.Delete(_paths.Root, recursive: true);

    [Theory]
    [InlineData("m2", "192.0.2.2", "0.2.1", "/state", null)]
    [InlineData("m2", "192.0.2.2", "0.3.0", "/state", "has version 0.3.0 of MiniKube, but the cluster has version 0.2.0")]
    [InlineData("m2", "192.0.2.2", "0.2.0", "/other", "add --state /state")]
    [InlineData("m1", "192.0.2.2", "0.2.0", "/state", "already has a node with the name m1")]
    [InlineData("m2", "192.0.2.1", "0.2.0", "/state", "is the address of m1")]
    public void A_machine_that_does_not_fit_is_told_why(string name, string address, string version, string folder, string? reason)
    {
        var record = new ClusterRecord(ClusterSettings.Of(new ClusterSpec().On(First), new("/state")), [new(First.Name, First.Address)]);

        var failure =
            Record.Exception(() => JoinChecks.RequireFit(record, new() { Name = name, Address = address, Version = version }, new(folder)));
        if (reason is null) Assert.Null(failure);
        else Assert.Contains(reason, Assert.IsType<CommandException>(failure).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("api.example", true)]
    [InlineData("192.0.2.1", true)]
    [InlineData("w.example", false)]
    [InlineData("*.example", false)]
    [InlineData("192.0.2.9", false)]
    public void The_API_servers_cannot_take_a_name_or_an_address_of_a_worker(string tlsSan, bool isFree)
    {
        var record = new ClusterRecord(ClusterSettings.Of(new ClusterSpec().On(First), _paths), [new(First.Name, First.Address)]);
        Node[] nodes = [NodeAt(First.Name, First.Address), NodeAt("w.example", "192.0.2.9")];

        Assert.Equal(isFree, Record.Exception(() => JoinChecks.RequireFreeNames(record, [tlsSan], nodes)) is not CommandException);

        static Node NodeAt(string name, string address) =>
            new() { Metadata = new() { Name = name }, Status = new() { Addresses = [new() { Type = "InternalIP", Address = address }] } };
    }

    [Fact]
    public void Values_that_cannot_work_are_refused_by_their_flag()
    {
        var file = Path.Combine(_paths.Root, "hostname");
        File.WriteAllText(file, "m1\n");

        Assert.StartsWith("--resolv-conf", Refusal(() => MachineOptions.RequireNameServers(file)), StringComparison.Ordinal);
        Assert.StartsWith("--console-port", Refusal(() => MachineOptions.RequireFree(6443)), StringComparison.Ordinal);
        Assert.StartsWith("--state", Refusal(() => ClusterPaths.From("")), StringComparison.Ordinal);

        static string? Refusal(Action check) => Record.Exception(check)?.Message;
    }

    [Theory]
    [InlineData(true, null)]
    [InlineData(false, "kubernetes")]
    public void A_kubeconfig_for_another_computer_is_complete_and_has_each_server(bool isCertified, string? verifiedName)
    {
        _paths.CreateFolders();
        new ClusterPki(_paths, TimeProvider.System).Ensure(new ClusterSpec().On(First).Plan.Certificates);
        var text = KubeconfigCommand.Text(File.ReadAllText(_paths.AdminKubeconfig), new Uri("https://api.example"), isCertified,
            [new("m1", "192.0.2.1"), new("m2", "192.0.2.2")]);
        var file = Path.Combine(_paths.Root, "copy");
        File.WriteAllText(file, text);

        var config = KubeConfigFile.Load(file);
        Assert.Equal((new Uri("https://api.example:443"), verifiedName), (config.Server, config.TlsServerName));
        Assert.NotNull(config.ClientKey);
        Assert.Contains("https://192.0.2.2:6443", text, StringComparison.Ordinal);
        Assert.DoesNotContain(_paths.Root, text, StringComparison.Ordinal);
    }
}
