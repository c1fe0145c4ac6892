using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Integration.Tests.Parts;

namespace MiniKube.Integration.Tests.Store;

/// <summary><c>mk store</c> with our store and with Debian's etcd.</summary>
public sealed class MkStoreTests : IDisposable
{
    private const string Patiently = "--dial-timeout=2m";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task It_walks_through_a_store_of_ours()
    {
        await using var member = new OurMember(_folder["data"], $"--backup-dir={_folder["backups"]}", "--backup-interval=2s");
        await member.StartAsync();
        for (var i = 0; i < 10; i++) await member.PutAsync("a", $"{i}");
        Assert.Contains("leader", await MkAsync(member.Address, "status"), StringComparison.Ordinal);
        Assert.Contains("one", await MkAsync(member.Address, "members"), StringComparison.Ordinal);
        Assert.Contains("no alarm", await MkAsync(member.Address, "alarms", "list"), StringComparison.Ordinal);
        Assert.Equal("compacted revision 11\n", await MkAsync(member.Address, "compact"));
        Assert.Contains("defragmented", await MkAsync(member.Address, "defrag"), StringComparison.Ordinal);
        Assert.Equal("Leadership transferred to one\n", await MkAsync(member.Address, "move-leader", "one"));
        Assert.Contains("Snapshot saved at", await MkAsync(member.Address, "snapshot", "save", _folder["s.db"]), StringComparison.Ordinal);
        Assert.Contains("| REVISION |", (await RunAsync("store", "snapshot", "status", _folder["s.db"])).Require(),
            StringComparison.Ordinal);
        await member.Process.WaitUntilAsync(
            async () => Directory.Exists(_folder["backups"])
                && (await RunAsync("store", "backups", $"--backup-dir={_folder["backups"]}")).Output.Contains("proven (",
                    StringComparison.Ordinal));
        Assert.Contains("hash", (await RunAsync("store", "drill", $"--backup-dir={_folder["backups"]}")).Require(),
            StringComparison.Ordinal);
    }

    [Fact]
    public async Task It_does_what_etcdctl_does_on_our_store()
    {
        await using var ours = new OurMember(_folder["data"]);
        await ours.StartAsync();
        await DoWhatEtcdctlDoesAsync(ours.Address, onEtcd: false);
    }

    [Fact]
    [Trait("Part", "long")]
    public async Task It_does_what_etcdctl_does_on_etcd()
    {
        await using var etcd = await EtcdProcess.StartAsync();
        await DoWhatEtcdctlDoesAsync(etcd.Address, onEtcd: true);
    }

    /// <summary>Keys, leases, locks and users.</summary>
    private static async Task DoWhatEtcdctlDoesAsync(string address, bool onEtcd)
    {
        await KeysAsync(address);
        await LeasesAndLocksAsync(address);
        await UsersAsync(address, onEtcd);
        Assert.Contains("all members have the same hash", await MkAsync(address, "hash"), StringComparison.Ordinal);
        Assert.Contains("writes per second", await MkAsync(address, "check", "--seconds=1", "--clients=4"), StringComparison.Ordinal);
        Assert.Equal("0\n", await MkAsync(address, "get", "mk-store-check/", "--prefix", "--only=count"));
    }

    private static async Task KeysAsync(string address)
    {
        Assert.Equal("put at revision 2\n", await MkAsync(address, "put", "a", "1"));
        await MkAsync(address, "put", "b", "2");
        Assert.Equal("a\t1\nb\t2\n", await MkAsync(address, "get", "a", "c"));
        Assert.Equal("a\nb\n", await MkAsync(address, "get", "", "--prefix", "--only=keys"));
        Assert.Equal("1\n", await MkAsync(address, "get", "a", "--only=values", "--revision=2"));
        Assert.Equal("then at revision 4\nput\na\t1\n",
            await MkAsync(address, "txn", "--if=value a = 1", "--if=version b > 0", "--then=put c x y", "--then=get a", "--else=delete a"));
        Assert.Equal("else at revision 5\ndeleted 1\n", await MkAsync(address, "txn", "--if=modified a = 99", "--else=delete b"));
        Assert.Equal("2\tput\ta\t1\n3\tput\tb\t2\n4\tput\tc\tx y\n5\tdelete\tb\n",
            await MkAsync(address, "watch", "", "--prefix", "--revision=2", "--count=4"));
        Assert.Equal("deleted 2 keys\n", await MkAsync(address, "delete", "a", "--from-key"));
        var wrong = await RunAsync("store", "txn", "--if=colour a = red", $"--endpoints={address}");
        Assert.Contains("'colour' is not value, version, created, modified or lease", wrong.Error, StringComparison.Ordinal);
        wrong = await RunAsync("store", "get", "a", "--only=key", $"--endpoints={address}");
        Assert.Contains("'key' is not keys, values or count", wrong.Error, StringComparison.Ordinal);
        wrong = await RunAsync("store", "get", "a", "--endpoints=ftp://x");
        Assert.Contains("invalid endpoint \"ftp://x\"", wrong.Error, StringComparison.Ordinal);
    }

    private static async Task LeasesAndLocksAsync(string address)
    {
        var lease = (await MkAsync(address, "lease", "grant", "300")).Split(' ')[1];
        await MkAsync(address, "put", "leased", "1", $"--lease={lease}");
        Assert.Contains("attached keys:\nleased\n", await MkAsync(address, "lease", "show", lease), StringComparison.Ordinal);
        Assert.Equal($"lease {lease} keepalived with TTL(300)\n", await MkAsync(address, "lease", "keep", lease));
        Assert.Contains(lease, await MkAsync(address, "lease", "list"), StringComparison.Ordinal);
        Assert.Equal($"lease {lease} revoked\n", await MkAsync(address, "lease", "revoke", lease));
        Assert.Equal("0\n", await MkAsync(address, "get", "leased", "--only=count"));
        Assert.Equal("held\n",
            (await Tool.RunAsync(TestedPrograms.PathOf("mk"),
                ["store", "lock", Patiently, $"--endpoints={address}", "l", "--", "echo", "held"])).Require());
        Assert.Equal("0\n", await MkAsync(address, "get", "l", "--prefix", "--only=count"));
        await using var leader = ChildProcess.Start(TestedPrograms.PathOf("mk"),
            ["store", "elect", "e", "me", Patiently, $"--endpoints={address}"]);
        await leader.WaitUntilAsync(() => Task.FromResult(leader.Output.Contains("me leads", StringComparison.Ordinal)));
        Assert.Equal("me leads\n", await MkAsync(address, "elect", "e"));
    }

    private static async Task UsersAsync(string address, bool onEtcd)
    {
        foreach (var line in new[]
        {
            "user add root --password=pw", "user add ann --password=ann-pw", "role add r", "role allow r readwrite k/ --prefix",
            "user grant root root", "user grant ann r", "auth on",
        })
            await MkAsync(address, line.Split(' '));
        Assert.Contains("user name is empty", (await RunAsync("store", "get", "k/1", $"--endpoints={address}")).Error,
            StringComparison.Ordinal);
        await MkAsync(address, "put", "k/1", "v", "--user=ann:ann-pw");
        Assert.Contains("permission denied",
            (await RunAsync("store", "put", "other", "v", "--user=ann:ann-pw", $"--endpoints={address}")).Error, StringComparison.Ordinal);
        Assert.Contains("authentication failed",
            (await RunAsync("store", "get", "k/1", "--user=ann:wrong", $"--endpoints={address}")).Error, StringComparison.Ordinal);
        if (!onEtcd)
            Assert.Contains("permission denied", (await RunAsync("store", "defrag", "--user=ann:ann-pw", $"--endpoints={address}")).Error,
                StringComparison.Ordinal);
        Assert.Equal("ann\nroot\n", await MkAsync(address, "user", "list", "--user=root:pw"));
        Assert.Contains("[k/, k0)", await MkAsync(address, "role", "show", "r", "--user=root:pw"), StringComparison.Ordinal);
        Assert.Contains("defragmented", await MkAsync(address, "defrag", "--user=root:pw"), StringComparison.Ordinal);
        foreach (var line in new[] { "role deny r k/ --prefix", "user revoke ann r", "role delete r", "user delete ann", "auth off" })
            await MkAsync(address, [.. line.Split(' '), "--user=root:pw"]);
    }

    [Fact]
    [Trait("Part", "long")]
    public async Task A_snapshot_is_not_written_through_a_link()
    {
        await using var etcd = await EtcdProcess.StartAsync();
        await File.WriteAllTextAsync(_folder["ca.key"], "key");
        File.CreateSymbolicLink(_folder["s.db.part"], _folder["ca.key"]);
        await MkAsync(etcd.Address, "snapshot", "save", _folder["s.db"]);
        Assert.Equal("key", await File.ReadAllTextAsync(_folder["ca.key"]));
    }

    [Fact]
    [Trait("Part", "long")]
    public async Task Binary_values_pass_unchanged()
    {
        await using var etcd = await EtcdProcess.StartAsync();
        byte[] value = [0xff, 0, 0xc3, 0x28];
        await File.WriteAllBytesAsync(_folder["in"], value);
        const string script = $""" "$0" store put k - {Patiently} "$1" <"$2" && "$0" store get k {Patiently} --only=values "$1" >"$3" """;
        (await Tool.RunAsync("sh",
            ["-c", script, TestedPrograms.PathOf("mk"), $"--endpoints={etcd.Address}", _folder["in"], _folder["out"]]))
            .Require();
        Assert.Equal(value.Append((byte)'\n'), await File.ReadAllBytesAsync(_folder["out"]));
    }

    [Fact]
    public async Task It_says_why_a_member_does_not_respond()
    {
        var address = $"http://127.0.0.1:{Ports.Take()}";
        var result = await RunAsync("store", "get", "k", $"--endpoints={address}");
        Assert.Contains($"no member of the store responds at {address} (Connection refused)", result.Error, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Part", "long")]
    public async Task It_works_on_a_real_etcd_too()
    {
        await using var etcd = await EtcdProcess.StartAsync();
        Assert.Contains("leader", await MkAsync(etcd.Address, "status"), StringComparison.Ordinal);
        await MkAsync(etcd.Address, "snapshot", "save", _folder["s.db"]);
        Assert.Contains("| REVISION |", (await RunAsync("store", "snapshot", "status", _folder["s.db"])).Require(),
            StringComparison.Ordinal);
    }

    /// <summary>
    /// Unless programs were chosen, runs the command in this process, because starting <c>mk</c> a hundred times takes too long.
    /// No other test writes to the console.
    /// </summary>
    private static async Task<ToolResult> RunAsync(params string[] arguments)
    {
        if (TestedPrograms.Chosen is not null) return await Tool.RunAsync(TestedPrograms.PathOf("mk"), arguments);
        var (output, error) = (Console.Out, Console.Error);
        using var printed = new StringWriter();
        using var complained = new StringWriter();
        Console.SetOut(printed);
        Console.SetError(complained);
        try
        {
            var exitCode = await CommandRunner.RunAsync(CommandTree.Build(TimeProvider.System, MkKinds.Table), arguments);
            return new ToolResult($"mk {string.Join(' ', arguments)}", exitCode, printed.ToString(), complained.ToString());
        }
        finally
        {
            Console.SetOut(output);
            Console.SetError(error);
        }
    }

    private static async Task<string> MkAsync(string address, params string[] arguments) =>
        (await RunAsync(["store", .. arguments, Patiently, $"--endpoints={address}"])).Require();
}
