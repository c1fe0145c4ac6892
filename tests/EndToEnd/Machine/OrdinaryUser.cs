namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>The user nobody, with a new home folder and with mk on the PATH.</summary>
internal sealed class OrdinaryUser : IAsyncDisposable
{
    private OrdinaryUser() { }

    /// <summary>Holds the user's home and programs.</summary>
    public string Folder { get; } = Directory.CreateTempSubdirectory("mk-simulated-").FullName;

    /// <summary>The default state folder of the user's simulated cluster.</summary>
    public ClusterPaths Paths => new($"{Folder}/home/.local/state/mk");

    public static async Task<OrdinaryUser> CreateAsync()
    {
        var user = new OrdinaryUser();
        (await Shell.RunAsync($"cd {user.Folder}; chmod 755 .; mkdir bin dotnet home; chown 65534:65534 home")).MustSucceed();
        return user;
    }

    public async ValueTask DisposeAsync()
    {
        if (File.Exists(Paths.SpecFile)) await RunAsync("mk down");
        await Shell.RunAsync($"rm -rf {Folder}");
    }

    /// <summary>Mounts show the programs to the user wherever they are, and hide a real cluster that the machine may have.</summary>
    public Task<ToolResult> RunAsync(string script) => Shell.RunAsync($"""
        exec unshare --mount --propagation private sh -ec '
          cd {Folder}; mount --bind "$BUNDLE" bin; mount --bind "$RUNTIME" dotnet; cd home
          [ ! -d {ClusterPaths.DefaultRoot} ] || mount -t tmpfs none {ClusterPaths.DefaultRoot}
          exec setpriv --reuid 65534 --regid 65534 --clear-groups env -u KUBECONFIG -u MK_STATE -u XDG_STATE_HOME \
            HOME="$PWD" DOTNET_ROOT={Folder}/dotnet PATH="{Folder}/bin:$PATH" sh -ec "$SCRIPT"'
        """, new Dictionary<string, string>
    {
        ["SCRIPT"] = script,
        ["BUNDLE"] = LocalClusterFixture.Paths.Binaries,
        ["RUNTIME"] = Path.GetFullPath("../../..", Path.GetDirectoryName(typeof(object).Assembly.Location)!),
    });
}
