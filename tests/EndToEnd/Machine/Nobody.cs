namespace MiniKube.EndToEnd.Tests.Machine;

/// <summary>Runs scripts as an ordinary user, each in a network of its own. Mounts show the programs to the user wherever they are.
/// </summary>
internal static class Nobody
{
    /// <param name="folder">Has the empty folders <c>bin</c> and <c>dotnet</c>, and the user's <c>home</c> with <c>home/tmp</c>.</param>
    public static Task<ToolResult> RunAsync(string folder, string script) => Shell.RunAsync($"""
        exec unshare --net --mount --propagation private sh -ec '
          ip link set lo up
          cd {folder}; mount --bind "$BUNDLE" bin; mount --bind "$RUNTIME" dotnet; cd home
          exec setpriv --reuid 65534 --regid 65534 --clear-groups env -u KUBECONFIG -u MK_STATE -u MK_BUNDLE -u MK_TESTING_HOST \
            HOME="$PWD" TMPDIR="$PWD/tmp" DOTNET_ROOT={folder}/dotnet PATH="{folder}/bin:$PATH" sh -ec "$SCRIPT"'
        """, new Dictionary<string, string>
    {
        ["SCRIPT"] = script,
        ["BUNDLE"] = TestedPrograms.Bundle,
        ["RUNTIME"] = Path.GetFullPath("../../..", Path.GetDirectoryName(typeof(object).Assembly.Location)!),
    }, Shell.BuildTimeout);
}
