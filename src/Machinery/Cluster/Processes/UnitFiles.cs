using System.Globalization;
using MiniKube.Machinery.Cluster.Protections;

namespace MiniKube.Machinery.Cluster.Processes;

/// <summary>A file that systemd reads or runs.</summary>
/// <param name="IsPrivate">Whether it may contain secrets.</param>
internal sealed record UnitFile(string Path, string Text, bool IsPrivate = false);

/// <summary>Plans the systemd units of a machine, and the files that they use. Changes nothing.</summary>
internal sealed class UnitFiles(ClusterPaths paths, SystemdHost host)
{
    public const string Prepare = "mk-prepare.service";
    public const string Logs = "mk-logs.service";
    public const string Pods = "mk-pods.service";
    public const string Shutdown = "mk-shutdown.service";
    public const int RestartSeconds = 2;

    private const string Store = "mk-store.service";
    private const string ApiServer = "mk-apiserver.service";
    private const string LoadBalancer = "mk-haproxy.service";
    private const string Containerd = "mk-containerd.service";
    private const string Kubelet = "mk-kubelet.service";
    private const int PodGraceSeconds = 30;

    /// <summary>What the kubelet may need besides the grace period, to wait for the control plane and the runtime.</summary>
    private const int ShutdownAllowanceSeconds = 45;

    /// <summary>A unit does not inherit these variables from the user's shell, as the other processes of <c>mk</c> do.</summary>
    private static readonly string[] Inherited =
    [
        "PATH", "DOTNET_ROOT", "SSL_CERT_FILE", "SSL_CERT_DIR", "HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy",
        "no_proxy",
    ];

    /// <summary>The first line of each unit of this state folder.</summary>
    public string Header => $"# mk writes this file for {Quote(paths.Root)}. Put changes in a drop-in: systemctl edit UNIT";

    public string Folder => Path.Combine(paths.Root, "systemd");

    /// <summary>The folder with the programs that the units start.</summary>
    public string Binaries => paths.Binaries;

    private string Script => Path.Combine(Folder, "supervise.sh");

    private string MachineEnvironment => Path.Combine(Folder, "machine.env");

    /// <summary>The folders that can be on a disk of their own. systemd does not follow links to find their mounts.</summary>
    private IEnumerable<string> Disks =>
        ((string[])[paths.Root, paths.Binaries, StateFiles.Resolve(paths.Root)])
        .Union(((string[])[paths.Store(1), paths.Volumes, Path.Combine(paths.Root, "nodes")])
            .Select(f => StateFiles.Resolve(Path.Combine(StateFiles.Resolve(paths.Root), Path.GetFileName(f)))));

    /// <summary>One word of a command line, in which systemd expands nothing.</summary>
    public static string Word(string text) => text.Length > 0 && text.All(c => char.IsAsciiLetterOrDigit(c) || "-_=/.,:".Contains(c))
        ? text
        : Quote(text).Replace("$", "$$", StringComparison.Ordinal);

    /// <summary>The unit of a process, and its environment.</summary>
    public UnitFile[] Of(ProcessSpec process)
    {
        var environment = Path.Combine(Folder, process.Name + ".env");
        string[] start = [Command("run", process.Name, process.LogFile), $"setpriv --groups {TrafficGroup.Of(process)}",
            Word(process.FileName), .. process.Arguments.Select(Word)];
        var needs = string.Join(' ', [Prepare, Logs, .. Needs(process.Kind)]);
        return
        [
            new(environment, string.Concat(process.Environment.Select(e => Assignment(e.Key, e.Value) + "\n")), IsPrivate: true),
            Unit(process.Unit!, process.Name, $"Wants={needs}\nAfter={string.Join(' ', [needs, .. Follows(process.Kind)])}", $"""
                EnvironmentFile={Literal(environment)}
                EnvironmentFile=-/etc/default/mk
                ExecStart={string.Join(" \\\n  ", start)}
                ExecStop={Command("halt", process.Name)}
                ExecStopPost={Command("ended", process.Name, process.LogFile, process.Unit!)}
                SyslogIdentifier={Path.GetFileNameWithoutExtension(process.Unit)}
                Restart=always
                TimeoutStopSec=15
                LimitNOFILE=1048576
                TasksMax=infinity
                OOMScoreAdjust={OomScore(process.Kind)}
                OOMPolicy=continue
                {(process.Kind == ProcessKind.Containerd ? "Delegate=yes\nKillMode=process" : "KillMode=mixed")}
                """),
        ];
    }

    /// <summary>The units that run no process of the cluster, and what all units share.</summary>
    /// <param name="variable">Reads the environment.</param>
    public UnitFile[] Shared(Func<string, string?> variable) =>
    [
        new(Script, ReadScript()),
        new(MachineEnvironment, InheritedVariables(variable), IsPrivate: true),
        Unit(Prepare, "files, kernel settings and firewall rules", "Wants=network-online.target\nAfter=network-online.target", $"""
            EnvironmentFile=-/etc/default/mk
            Type=oneshot
            RemainAfterExit=yes
            ExecStart={Command("prepare", paths.Binary("mk"))}
            SyslogIdentifier=mk-prepare
            TimeoutStartSec=5min
            Restart=on-failure
            """),
        Unit(Logs, "size limit of the logs", "After=local-fs.target", $"""
            ExecStart={Command("trim-logs", ProcessLimits.Log.Max.ToString(CultureInfo.InvariantCulture))}
            Restart=always
            """),
    ];

    /// <summary>The drop-ins that keep systemd from stopping the slices of pods by itself at a shutdown. It loads a slice before the kubelet
    /// can give it this setting, and then keeps the dependencies.</summary>
    public UnitFile[] SliceSettings =>
    [
        .. ((string[])["kubepods.slice.d", "kubepods-.slice.d"]).Select(folder =>
            new UnitFile(Path.Combine(host.Units, folder, "mk.conf"), $"{Header}\n[Unit]\nDefaultDependencies=no\n")),
    ];

    /// <summary>The units that stop first and last at a shutdown.</summary>
    public UnitFile[] ForShutdown(IReadOnlyList<ProcessSpec> processes)
    {
        const string Machine = "network.target remote-fs.target dbus.service";
        var (node, grace) = ShutdownSettings.Of(processes);
        var (limit, lastLimit) = (grace + ShutdownAllowanceSeconds, grace > 0 ? grace : PodGraceSeconds);
        var graceful = grace == 0 ? "/bin/true"
            : Command("shut-down", $"{limit}", Kubelet, node, paths.Binary("mk"), paths.Kubeconfig($"proxy-{node}"));
        static string AtStop(string command, int seconds) => $"""
            Type=oneshot
            RemainAfterExit=yes
            ExecStart=/bin/true
            ExecStop={command}
            TimeoutStopSec={seconds + 30}
            """;
        return
        [
            // What follows multi-user.target stops before all enabled services, so a VPN or a storage client stays until the pods are gone.
            Unit(Shutdown, "graceful shutdown of the pods",
                $"After=multi-user.target {Machine} containerd.service crio.service {string.Join(' ', processes.Select(p => p.Unit))}",
                $"EnvironmentFile=-/etc/default/mk\n{AtStop(graceful, limit)}"),
            Unit(Pods, "end of the pods at shutdown", $"After={Machine}",
                AtStop(Command("end-pods", $"{lastLimit}", Containerd), lastLimit)),
        ];
    }

    private static string[] Needs(ProcessKind kind) => kind is ProcessKind.Containerd or ProcessKind.Kubelet ? ["dbus.service", Pods] : [];

    /// <summary>A process is stopped before those that it uses. At a start, none waits for another to be ready.</summary>
    private static string[] Follows(ProcessKind kind) => kind switch
    {
        ProcessKind.Store or ProcessKind.Containerd => ["network.target"],
        ProcessKind.ApiServer => ["network.target", Store],
        ProcessKind.LoadBalancer => ["network.target", ApiServer],
        _ => ["network.target", ApiServer, LoadBalancer, Containerd],
    };

    /// <summary>As in Kubernetes: the agents of the node, and below them the level of critical pods.</summary>
    private static string OomScore(ProcessKind kind) => kind switch
    {
        ProcessKind.Containerd or ProcessKind.Kubelet or ProcessKind.Proxy or ProcessKind.LoadBalancer => "-999",
        ProcessKind.Console => "0",
        _ => "-997",
    };

    /// <summary>For settings that expand specifiers, and know no quotes.</summary>
    private static string Literal(string text) => text.Replace("%", "%%", StringComparison.Ordinal);

    private static string Quote(string text) => '"' + string.Concat(Literal(text).Select(c => c switch
    {
        '"' or '\\' => $"\\{c}",
        < ' ' => string.Create(CultureInfo.InvariantCulture, $"\\x{(int)c:x2}"),
        _ => c.ToString(),
    })) + '"';

    private static string Assignment(string name, string value) =>
        $"{name}=\"{string.Concat(value.Select(c => c is '"' or '\\' or '$' or '`' ? $"\\{c}" : c.ToString()))}\"";

    private static string ReadScript()
    {
        using var reader = new StreamReader(typeof(UnitFiles).Assembly.GetManifestResourceStream("supervise.sh")!);
        return reader.ReadToEnd();
    }

    /// <summary>A variable that is not set keeps its earlier value, because sudo removes most of them.</summary>
    private string InheritedVariables(Func<string, string?> variable)
    {
        var earlier = File.Exists(MachineEnvironment) ? File.ReadAllLines(MachineEnvironment) : [];
        return string.Concat(Inherited
            .Select(name => variable(name) is { } value && !value.Contains('\n') ? Assignment(name, value)
                : Array.Find(earlier, line => line.StartsWith(name + "=", StringComparison.Ordinal)))
            .OfType<string>().Select(line => line + "\n"));
    }

    private string Command(string verb, params string[] arguments) =>
        string.Join(' ', ((string[])["/bin/sh", Script, host.Records, verb, .. arguments]).Select(Word));

    private UnitFile Unit(string name, string description, string dependencies, string service) => new(Path.Combine(host.Units, name), $"""
        {Header}
        [Unit]
        Description=MiniKube: {description}
        {dependencies}
        RequiresMountsFor={string.Join(' ', Disks.Select(Quote))}
        StartLimitIntervalSec=0

        [Service]
        EnvironmentFile={Literal(MachineEnvironment)}
        {service}
        RestartSec={RestartSeconds}

        [Install]
        WantedBy=multi-user.target

        """);
}
