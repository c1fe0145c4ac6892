using System.Diagnostics;
using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Commands.Handover;
using MiniKube.Cli.Mk.Kinds;

namespace MiniKube.Mk.Tests;

/// <summary>Which command lines go to kubectl, and how it is started.</summary>
public sealed class HandoverTests : IDisposable
{
    private static readonly string Mk = TestedPrograms.PathOf("mk");

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-handover-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData("proxy --anything", "the command \"proxy\"")]
    [InlineData("-n get cp a b", "the command \"cp\"")]
    [InlineData("set selector svc/web a=b", "the command \"set selector\"")]
    [InlineData("help proxy", "the command \"proxy\"")]
    [InlineData("create ing web --rule=/=web:80", "the command \"create ing\"")]
    [InlineData("apply view-last-applied deploy/web", "the command \"apply view-last-applied\"")]
    [InlineData("apply -Rk dir", "the flag -k of \"apply\"")]
    [InlineData("apply -f x --prune -l a=b", "the flag --prune of \"apply\"")]
    [InlineData("--vmodule x get pods", "the flag --vmodule of \"get\"")]
    [InlineData("diff -f crd.yaml --prune", "the flag --prune of \"diff\"")]
    [InlineData("debug web --image=x --custom=root.yaml", "the flag --custom of \"debug\"")]
    [InlineData("explain pods -o plaintext-openapiv2", "the output format plaintext-openapiv2 of \"explain\"")]
    [InlineData("get pods -ogo-template={{.}}", "the output format go-template of \"get\"")]
    [InlineData("api-resources --output json", "the output format json of \"api-resources\"")]
    [InlineData("get pods -o json --at 5m", null)]
    [InlineData("get pods -l --chunk-size", null)]
    [InlineData("get pods -o xml", null)]
    [InlineData("get pods --bogus", null)]
    [InlineData("get --help", null)]
    [InlineData("exec web -- ls -v --prune", null)]
    [InlineData("diff --from 5m", null)]
    [InlineData("rollout bogus -n x", null)]
    [InlineData("create dep web --image=x", null)]
    [InlineData("up -v 6", null)]
    [InlineData("store get explain --user=x", null)]
    [InlineData("completion powershell", null)]
    [InlineData("nonsense", null)]
    public void Only_what_kubectl_has_and_mk_lacks_is_handed_over(string line, string? missing) => Assert.Equal(missing, Missing(line));

    [Theory]
    [InlineData("get pods --at 5m -o go-template=x", "only kubectl has the output format go-template, and only mk has --at")]
    [InlineData("diff -k x --from 5m", "only kubectl has the flag -k, and only mk has --from")]
    [InlineData("apply --prune --bogus", "unknown flag: --bogus")]
    public void A_line_that_neither_program_can_run_is_refused(string line, string message) =>
        Assert.Contains(message, Assert.Throws<CommandLineException>(() => Missing(line)).Message, StringComparison.Ordinal);

    [Fact]
    public async Task Kubectl_gets_the_arguments_the_input_and_the_local_cluster()
    {
        Script("kubectl", "printf '[%s]' \"$@\" \"$KUBECONFIG\"; read -r line; echo \"$line\"; exit 9");
        var kubeconfig = new Machinery.Cluster.ClusterPaths(_folder).AdminKubeconfig;
        Directory.CreateDirectory(Path.GetDirectoryName(kubeconfig)!);
        await File.WriteAllTextAsync(kubeconfig, "");
        Assert.Equal((9, $"[proxy][a b][][$HOME][{kubeconfig}]input\n"), await RunAsync("proxy", "a b", "", "$HOME"));
    }

    [Fact]
    public async Task Plugins_of_kubectl_are_handed_over()
    {
        Script("kubectl", "echo \"$@\"");
        Script("kubectl-view_secret", "");
        Assert.Equal((0, "view-secret web\n"), await RunAsync("view-secret", "web"));
        Script("kubectl-create-shop", "");
        Assert.Equal((0, "create shop\n"), await RunAsync("create", "shop"));
        Assert.Equal((0, "getn --kuberc=aliases\n"), await RunAsync("getn", "--kuberc=aliases"));
    }

    [Theory]
    [InlineData("absent")]
    [InlineData("link")]
    [InlineData("script")]
    public async Task Without_a_real_kubectl_the_error_says_that_kubectl_has_it(string kubectl)
    {
        if (kubectl == "link") File.CreateSymbolicLink(Path.Combine(_folder, "kubectl"), Mk);
        if (kubectl == "script") Script("kubectl", $"exec '{Mk}' \"$@\"");
        var (exitCode, text) = await RunAsync("proxy");
        Assert.Equal(1, exitCode);
        Assert.StartsWith("error: mk does not have the command \"proxy\", but kubectl does\n", text, StringComparison.Ordinal);
    }

    private static string? Missing(string line) =>
        MissingFeature.Find(CommandTree.Build(TimeProvider.System, MkKinds.Table), line.Split(' '));

    private void Script(string name, string text)
    {
        // Another process writes the file: while this one has it open, the children of other tests would inherit it, and it could not run.
        using var writer = Process.Start("/bin/sh",
            ["-c", "printf '#!/bin/sh\\n%s\\n' \"$2\" >\"$1\"; chmod +x \"$1\"", "sh", Path.Combine(_folder, name), text]);
        writer.WaitForExit();
    }

    private async Task<(int ExitCode, string Text)> RunAsync(params string[] arguments)
    {
        using var process = Process.Start(new ProcessStartInfo("/bin/sh", ["-c", "echo input | \"$@\" 2>&1", "sh", Mk, .. arguments])
        {
            RedirectStandardOutput = true,
            Environment = { ["PATH"] = _folder, ["HOME"] = _folder, ["MK_STATE"] = _folder, ["KUBECONFIG"] = null },
        })!;
        var text = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        return (process.ExitCode, text);
    }
}
