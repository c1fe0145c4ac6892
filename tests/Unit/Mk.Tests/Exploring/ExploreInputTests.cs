using MiniKube.Cli.Mk;
using MiniKube.Cli.Mk.Commands;
using MiniKube.Cli.Mk.Exploring;
using MiniKube.Cli.Mk.Kinds;
using MiniKube.Testing;
using MiniKube.Testing.Objects;

namespace MiniKube.Mk.Tests.Exploring;

public sealed class ExploreInputTests : IDisposable
{
    private readonly Workspace _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [InlineData("-- true", "either --scenario or --scenario-command")]
    [InlineData("--scenario a --scenario-command b -- true", "cannot be combined; repeat --scenario")]
    [InlineData("--shard 0/2 -- true", "--shard must be I/N")]
    [InlineData("--shard 3/2 -- true", "--shard must be I/N")]
    [InlineData("--shard 2 -- true", "--shard must be I/N")]
    [InlineData("--scenario-command true --from-program true -- true", "needs --from-filename or --from-kustomize")]
    [InlineData("--scenario-command true", "name the program after --")]
    [InlineData("--scenario go test -- true", "unexpected argument \"test\"")]
    [InlineData("--scenario missing/ -- true", "\"missing/\" does not exist")]
    [InlineData("--scenario= -- true", "--scenario must not be empty")]
    [InlineData("--scenario-command true -k config -- true", "needs kubectl")]
    [InlineData("--patience 10 -- true", "--patience must be a duration")]
    [InlineData("--patience 1ms -- true", "--patience must be at least")]
    [InlineData("--timeout 11h -- true", "up to 10h")]
    [InlineData("--parallelism 0 -- true", "--parallelism must be at least 1")]
    [InlineData("--gpus many -- true", "--gpus: count must be a number")]
    [InlineData("--nodes many -- true", "must be a whole number")]
    public async Task Mistakes_are_named_and_exit_with_2(string line, string message)
    {
        var error = await Assert.ThrowsAnyAsync<Exception>(() => _files.ReadAsync(line.Split(' ')));

        Assert.True(error is CommandException or CommandLineException, error.ToString());
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
        var command = CommandLine.CommandOf(CommandTree.Build(TimeProvider.System, MkKinds.Table), ["explore", .. line.Split(' ')]);
        Assert.Equal(2, Assert.IsType<CommandWithFailureCode>(command).FailureCode);
    }

    [Fact]
    public async Task A_scenario_is_manifests_in_order_a_script_or_a_command_line()
    {
        _files.Write("samples/2.delete.yaml");
        _files.Write("samples/1-auto-delete.yaml");
        _files.Write("samples/kustomization.yaml", "resources: [1-auto-delete.yaml]");

        var input = await _files.ReadAsync("--scenario", _files.At("samples"), "--scenario", _files.Write("my test", isExecutable: true),
            "--scenario", "go test ./e2e", "--scenario", _files.Write("x.yaml", isExecutable: true), "--", "true");

        Assert.Equal(
            ["apply /samples/1-auto-delete.yaml", "delete /samples/2.delete.yaml", "run '/my test'", "run go test ./e2e", "apply /x.yaml"],
            input.Steps.Select(step => step.Description.Replace(_files.Root, "", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("s/kustomization.yaml", "namespace: shop", "s", "needs kubectl")]
    [InlineData("s/a.yaml", "# nothing", "s", "there are no objects")]
    [InlineData("s/a.yaml", "a: [", "s", "error parsing")]
    [InlineData("s/a.delete.yaml", "{apiVersion: v1, kind: Pod, metadata: {generateName: a}}", "s", "needs a metadata.name")]
    [InlineData("run.sh", "true", "run.sh", "chmod +x")]
    [InlineData("s/Chart.yaml", "name: shop", "s", "helm template NAME")]
    public async Task A_scenario_that_cannot_work_is_refused(string file, string text, string scenario, string message)
    {
        _files.Write(file, text);
        var error = await Assert.ThrowsAsync<CommandException>(() => _files.ReadAsync("--scenario", _files.At(scenario), "--", "true"));
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("#!/bin/sh", "")]
    [InlineData("#!/usr/bin/env python3", " --fast")]
    public async Task A_script_with_CRLF_is_refused(string first, string arguments)
    {
        var script = _files.Write("run", $"{first}\r\ntrue\r\n", isExecutable: true);
        var error = await Assert.ThrowsAsync<CommandException>(() => _files.ReadAsync("--scenario", script + arguments, "--", "true"));
        Assert.Contains("Windows line endings", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_shell_reads_the_repeating_command_as_it_was_meant()
    {
        const string Fault = "crash after the scenario's create pods default/a-* #2";
        var input = await _files.ReadAsync("--scenario", "echo \"$HOME\"\n`id`", "--only=crash *", "--skip=x", "--pod-args=false",
            "--only=y", "--shard=1/2", "--resume",
            "--env", "TOKEN=hunter2", "--env", "WEBHOOKS=false", "--cert-manager", "--", "true", "--only", "");

        var line = (input.Repeat with { Command = "printf '%s|'" }).For(Fault, word => word);

        Assert.DoesNotContain("hunter2", line, StringComparison.Ordinal);
        Assert.Equal($"explore|-f|{_files.At("install.yaml")}|--scenario|echo \"$HOME\"\n`id`|--pod-args=false|--env|TOKEN=a b|"
            + $"--env|WEBHOOKS=false|--cert-manager|--only|{Fault}|--output-dir|mk-explore/repeat|--|true|--only||",
            await RunAsync($"TOKEN='a b' bash {_files.Write("repeat", line)}"));
    }

    [Fact]
    public void The_repeating_command_has_no_Secret() => Assert.Equal(
        "mk explore --check 'login HIDDEN_SECRET' --only f --output-dir out -- manager HIDDEN_SECRET",
        new RepeatLine("mk", [("--check", "login hunter2")], ["manager", "hunter2"], "out")
            .For("f", HiddenValues.Of(["hunter2"], []).Hide));

    [Fact]
    public async Task A_program_without_a_pod_does_not_get_the_real_cluster()
    {
        _files.Write("home/.kube/config", "real");
        _files.Write("home/.settings", "mine");
        var input = await _files.ReadAsync("--scenario-command=true", $"--env=HOME={_files.At("home")}", "--", "true");

        var home = ProgramWithoutPod.Describe(input.Program, _files.Write("kubeconfig", "simulated")).Environment["HOME"];

        Assert.Equal("simulatedmine", await RunAsync($"cat {home}/.kube/config {home}/.settings"));
    }

    [Fact]
    public async Task A_command_gets_the_cluster_and_no_cached_result_of_Go() =>
        Assert.Matches($"^{_files.At("kubeconfig")} .*-count=1$", await RunAsync("cat; echo $KUBECONFIG $GOFLAGS"));

    [Fact]
    public async Task A_command_that_fails_shows_its_output() => Assert.EndsWith("fails:\nbroken\n(exit code 3)",
        (await Assert.ThrowsAsync<TestClusterException>(() => RunAsync("echo broken >&2; exit 3"))).Message, StringComparison.Ordinal);

    /// <summary>The orphan holds a lock for as long as it lives.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_command_leaves_no_process(bool isCancelled)
    {
        using var stop = new CancellationTokenSource();
        var command = new UserCommand($"exec 9>{_files.At("lock")}; flock 9; (sleep 600 &); {(isCancelled ? "echo; sleep 600" : "")}");

        var error = await Record.ExceptionAsync(
            () => command.RunAsync(_files.At("kubeconfig"), isCancelled ? _ => stop.CancelAfter(0) : null, stop.Token));

        Assert.Equal(isCancelled, error is OperationCanceledException);
        Assert.Equal("free", await RunAsync($"flock -w 60 {_files.At("lock")} echo free"));
    }

    [Fact]
    public async Task An_install_is_divided_by_what_needs_the_operator()
    {
        var plan = InstallPlan.For(await ReadAsync("""
            - {apiVersion: a.dev/v1, kind: Widget, metadata: {name: defaulted}}
            - {apiVersion: a.dev/v1, kind: Config, metadata: {name: stored, namespace: other}}
            - {apiVersion: a.dev/v2, kind: Config, metadata: {name: converted}}
            - {apiVersion: v1, kind: Pod, metadata: {name: test, annotations: {helm.sh/hook: test}}}
            - {apiVersion: v1, kind: Secret, metadata: {name: hook, annotations: {helm.sh/hook: "pre-install,pre-upgrade"}}}
            - apiVersion: admissionregistration.k8s.io/v1
              kind: MutatingWebhookConfiguration
              metadata: {name: defaults}
              webhooks: [{rules: [{apiGroups: ["*"], resources: [widgets, secrets], operations: [CREATE]}]}]
            - apiVersion: apiextensions.k8s.io/v1
              kind: CustomResourceDefinition
              metadata: {name: widgets}
              spec: {group: a.dev, names: {kind: Widget, plural: widgets}}
            - apiVersion: apiextensions.k8s.io/v1
              kind: CustomResourceDefinition
              metadata: {name: configs}
              spec: {group: a.dev, names: {kind: Config}, conversion: {strategy: Webhook}, versions: [{name: v1, storage: true}]}
            """), "system");

        Assert.Equal(["system other stored hook widgets configs", "defaults", "defaulted converted", "test"],
            new[] { plan.First, plan.Webhooks, plan.Deferred, plan.Hooks }.Select(part => string.Join(' ', part.Select(o => o.Name))));
        Assert.False(plan.HasWorkload);
    }

    [Fact]
    public async Task Variables_and_even_refused_Secrets_are_hidden()
    {
        var hidden = HiddenValues.Of(["token-1", "false"], await ReadAsync(
            "- {apiVersion: v1, kind: Secret, data: {a: aHVudGVyMg==, b: not-base64}, stringData: {c: 12345678}}"));

        Assert.Equal("<secret> <secret> <secret> <secret>", hidden.Hide("hunter2 aHVudGVyMg== not-base64 12345678"));
        Assert.Equal("<secret> false", hidden.Hide("token-1 false"));
    }

    private async Task<IReadOnlyList<Manifest>> ReadAsync(string items) => (await new ManifestReader(kubectl: null)
        .ReadAsync(_files.Write("list.yaml", $"kind: List\nitems:\n{items}"), CancellationToken.None))[0].Objects;

    private async Task<string> RunAsync(string line)
    {
        List<string> output = [];
        await new UserCommand(line).RunAsync(_files.At("kubeconfig"), output.Add, CancellationToken.None);
        return string.Join('\n', output.SkipLast(1));
    }
}
