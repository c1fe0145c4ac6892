using MiniKube.Testing.Connecting;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Local;

/// <summary>What differs between the users of a <see cref="LocalPod"/>.</summary>
internal sealed record PodSettings
{
    public Namespaces? Namespaces { get; init; }

    /// <summary>Gets messages for the user. By default, they become the first lines of the program's output.</summary>
    public Action<string>? Notice { get; init; }

    /// <summary>Is told what the opening of the pod waits for. The text completes "waits for …".</summary>
    public Action<string>? WaitingFor { get; init; }

    /// <summary>The program gets the standard streams of this process.</summary>
    public bool UsesTerminal { get; init; }

    /// <summary>The program uses the machine's network if its ports are free there.</summary>
    public bool PrefersHostNetwork { get; init; }

    /// <summary>How long to wait for the Secrets and ConfigMaps that the pod needs.</summary>
    public TimeSpan MaxWait { get; init; } = Timeout.InfiniteTimeSpan;

    /// <summary>Returns the path of the kubeconfig for the program's answers. It gets a private folder, in case it must write the file.
    /// </summary>
    public Func<string, string>? AdminKubeconfig { get; init; }
}

internal sealed partial class LocalPod
{
    private const int MaxHostName = 63;
    private const string CertificateFolder = DeletionGuard.CertificateFolder;

    /// <exception cref="TestClusterException">The program or the container is not found, or what it needs does not appear.</exception>
    public static async Task<LocalPod> OpenAsync(ApiConnection api, LocalProgram program, PodSettings settings,
        CancellationToken cancellationToken)
    {
        var path = ProgramFile.Find(program);
        var pod = new LocalPod(program, settings, settings.Namespaces ?? Namespaces.OfThisSystem);
        try
        {
            pod.ReserveAnswers();
            await pod.OpenSessionAsync(api, path, cancellationToken).ConfigureAwait(false);
            pod._folder.Write(pod.Container, isStart: true);
            await pod.OpenSandboxAsync(path, cancellationToken).ConfigureAwait(false);
            await pod.StartAnswersAsync(cancellationToken).ConfigureAwait(false);
            pod._following = pod.FollowAsync();
            return pod;
        }
        catch
        {
            await pod.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <returns>Null if instances cannot collide; otherwise the reason, and what to set.</returns>
    public static string? WhyOneAtATime(LocalProgram program) =>
        Namespaces.OfThisSystem.WhyNot ?? (program.HostNetwork ? "The program uses the ports of this machine." : null);

    private async Task OpenSessionAsync(ApiConnection api, string path, CancellationToken cancellationToken)
    {
        var request = new LocalRequest(_program.Workload, _program.Namespace, _program.Container, path)
        {
            Socket = HasOwnPaths ? _folder.Socket : null,
            Answers = [.. _answers.Select(answer => answer.Rule)],
        };
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        timeout.CancelAfter(_settings.MaxWait);
        _settings.WaitingFor?.Invoke("the operator's pod");
        try
        {
            _session = await PodSession.OpenAsync(api, request, NoticeOfHost, timeout.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new TestClusterException(string.Join("\n  ", _notices.Prepend("The program's pod could not be started in time.")));
        }

        if (PodArguments.For(_program, Container.Command, Container.Args) is null)
            Notice("The container runs a shell script, so the program gets only the arguments that you give it.");
    }

    private void NoticeOfHost(string text)
    {
        const string Waiting = "waiting to start: ";
        if (text.StartsWith(Waiting, StringComparison.Ordinal))
            _settings.WaitingFor?.Invoke($"the operator's pod: {text[Waiting.Length..]}");
        Notice(text);
    }

    private async Task OpenSandboxAsync(string path, CancellationToken cancellationToken)
    {
        if (!HasOwnPaths)
        {
            _guard = new DeletionGuard(_folder, Container);
            _guard.RequireSafe(_namespaces);
            SayWhatToSet();
            _sandbox = new PlainSandbox(_folder.Root);
            return;
        }

        var conflict = _settings.PrefersHostNetwork ? Ports.WhyNotFree(Ports.All(Container)) : null;
        if (conflict is not null) Notice($"The program gets a network of its own, because {conflict}.");
        HasOwnNetwork = _settings.PrefersHostNetwork ? conflict is not null : !_program.HostNetwork;
        if (HasOwnNetwork) _relay = new CallRelay(Path.Combine(_folder.Root, "calls"), _session!, Remember);
        _sandbox = await NamespaceSandbox.StartAsync(_namespaces, _folder, [.. Setup(path)], !_settings.UsesTerminal, cancellationToken)
            .ConfigureAwait(false);
    }

    private void SayWhatToSet()
    {
        Notice(_namespaces.WhyNot!);
        if (Warning is { } warning) Notice(warning);
        Notice($"The pod's files are below {_folder.PathOf("/")}. TMPDIR, and the paths in the pod's arguments and variables, lead "
            + "there, but paths in code or in files do not. The program must use KUBECONFIG. If it cannot find its namespace, "
            + $"set that to {Container.Namespace} with its own flag or variable, or pass --leader-elect=false.");
        if (OperatingSystem.IsWindows() || !Container.Mounts.Any(mount => PodCommand.IsInside(mount.Path, CertificateFolder))) return;
        Notice($"If its code names {CertificateFolder}, it will not find its certificate. Then start it as: "
            + """sh -c 'ln -sf "$TMPDIR/k8s-webhook-server" /tmp/ && exec "$@"' sh PROGRAM""");
    }

    private IEnumerable<string[]> Setup(string program)
    {
        foreach (var request in NamedPaths.Of(_program, program)) yield return request;
        var hostName = string.Concat(Container.Env["HOSTNAME"].Take(MaxHostName));
        if (File.Exists("/etc/hosts"))
        {
            var hosts = Path.Combine(_folder.Root, "hosts");
            File.WriteAllText(hosts, $"{File.ReadAllText("/etc/hosts")}\n127.0.0.1 {hostName}\n");
            yield return ["replace", hosts, "/etc/hosts"];
        }

        foreach (var request in HasOwnNetwork ? NameSetup() : []) yield return request;
        if (_command.HomeWithKubeconfig is { } home)
            yield return ["replace", Path.GetDirectoryName(_folder.Kubeconfig)!, $"{home}/.kube"];
        foreach (var mount in Container.Mounts)
        {
            var kind = mount.IsScratch ? "scratch" : mount.Path == AccountFolder ? "account" : "mount";
            yield return [kind, _folder.PathOf(mount.Path), Path.GetFullPath(mount.Path, "/")];
        }

        if (HasOwnNetwork) yield return ["isolate", Container.Env["KUBERNETES_SERVICE_PORT"]];
        if (HasOwnNetwork) yield return ["intercept", _answers.Count > 0 ? AnswerOption : ""];
        yield return ["enter", hostName, _folder.Socket];
    }
}
