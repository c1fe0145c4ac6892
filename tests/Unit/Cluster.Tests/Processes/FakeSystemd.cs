using MiniKube.Machinery.Cluster;
using MiniKube.Machinery.Cluster.Processes;

namespace MiniKube.Cluster.Tests.Processes;

/// <summary>A state folder, and a <c>systemctl</c> that logs its calls and runs the commands of a process's unit once. A test restarts a
/// failed process itself.</summary>
internal sealed class FakeSystemd : IDisposable
{
    private const string Systemctl = """
        #!/bin/sh
        here=${0%/*}; PATH=$here:$PATH
        echo "$*" >>"$here/calls"
        for unit; do :; done
        setting() { sed -e :a -e '/\\$/{N;s/\\\n//;ba' -e '}' "$here/units/$unit" | sed -n "s/^$1=//p"; }
        case $* in
          "start --no-block "*)
            exec 9>"$here/$unit.lock"; flock 9
            (
              eval "exec $(setting ExecStart)" 9>&- & wait $!
              code=$?
              if [ $code = 137 ]; then export EXIT_CODE=killed EXIT_STATUS=KILL; else export EXIT_CODE=exited EXIT_STATUS=$code; fi
              eval "$(setting ExecStopPost)"
            ) >/dev/null 2>&1 </dev/null & ;;
          "stop mk-"*) flock "$here/$unit.lock" true ;;
        esac
        """;

    private readonly string _folder = Directory.CreateTempSubdirectory("mk-systemd").FullName;

    public FakeSystemd()
    {
        Paths = new ClusterPaths($"{_folder}/state") { Binaries = _folder };
        Paths.CreateFolders();
        Host = new SystemdHost($"{_folder}/units", $"{_folder}/records", Program("systemctl", Systemctl));
        Program("setpriv", "#!/bin/sh\necho \"$1 $2\"; shift 2; exec \"$@\"");
    }

    public ClusterPaths Paths { get; }

    public SystemdHost Host { get; }

    public SystemdUnits Units => new(Paths, Host);

    public string[] Calls => File.Exists($"{_folder}/calls") ? File.ReadAllLines($"{_folder}/calls") : [];

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    public ProcessSpec Spec(string kind, params string[] command) => new()
    {
        Name = kind + "-a",
        Kind = Enum.Parse<ProcessKind>(kind, ignoreCase: true),
        Unit = $"mk-{kind}.service",
        FileName = command[0],
        Arguments = command[1..],
        Address = "",
        LogFile = Paths.Log(kind + "-a"),
    };

    public string Program(string name, string text)
    {
        // A child writes it. A file that this process has open while another test forks could not be run.
        using var writer = System.Diagnostics.Process.Start("sh", ["-c", "echo \"$1\" | base64 -d >\"$0\"; chmod +x \"$0\"",
            $"{_folder}/{name}", Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(text + "\n"))]);
        writer.WaitForExit();
        return $"{_folder}/{name}";
    }

    /// <summary>Runs a command of <c>supervise.sh</c>, as systemd would.</summary>
    public Task<ToolResult> SuperviseAsync(string[] arguments, params (string, string)[] environment) =>
        Tool.RunAsync("sh", [$"{Paths.Root}/systemd/supervise.sh", Host.Records, .. arguments], environment: environment);
}
