using System.ComponentModel;
using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace MiniKube.Testing.Connecting;

/// <summary>A running host. It ends when its standard input is closed, which the system does however this process ends.</summary>
internal sealed class HostProcess
{
    private const int PermissionDenied = 13;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(5), ExitDelay = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromMinutes(1);
    private static readonly Lock Gate = new();
    private static Task<HostProcess>? _shared;

    private readonly Process _process;
    private readonly LastLines _output = new();
    private readonly TaskCompletionSource<JsonNode?> _greeting = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Task _reading;

    private HostProcess(string program)
    {
        _process = Process.Start(HostProgram.Command(program, "serve"))!;
        _reading = ReadOutputAsync();
    }

    /// <summary>Starts and stops clusters.</summary>
    public ApiConnection Control { get; private set; } = null!;

    public int Id => _process.Id;

    public bool HasExited => _process.HasExited;

    /// <summary>The host of all clusters of this process. If it has ended or could not be started, another one is started.</summary>
    public static Task<HostProcess> SharedAsync()
    {
        lock (Gate) return _shared = _shared is { IsCompleted: false } starting ? starting : KeepOrStartAsync(_shared);
    }

    /// <summary>Ends the shared host, and returns when it has deleted its files.</summary>
    public static async Task StopSharedAsync()
    {
        Task<HostProcess>? last;
        lock (Gate) (last, _shared) = (_shared, null);
        if (last is null) return;
        await ((Task)last).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!last.IsCompletedSuccessfully) return;
        var process = (await last.ConfigureAwait(false))._process;
        process.StandardInput.BaseStream.Close();
        using var timeout = new CancellationTokenSource(StopTimeout);
        await process.WaitForExitAsync(timeout.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        process.Kill();
    }

    /// <summary>Starts the portable host instead if this system cannot load the executable.</summary>
    public static async Task<HostProcess> StartAsync(string program)
    {
        try
        {
            return await LaunchAsync(program).ConfigureAwait(false);
        }
        catch (TestClusterException e) when (WasNotLoaded(e) && HostProgram.PortableBeside(program) is { } portable)
        {
            return await LaunchAsync(portable).ConfigureAwait(false);
        }
    }

    /// <summary>The kernel has refused the file or lacks its loader, or the loader has named a version of glibc that it lacks.</summary>
    private static bool WasNotLoaded(TestClusterException failure) =>
        failure.InnerException is Win32Exception || failure.Message.Contains("GLIBC_", StringComparison.Ordinal);

    private static async Task<HostProcess> LaunchAsync(string program)
    {
        try
        {
            try
            {
                return await new HostProcess(program).ConnectAsync(program).ConfigureAwait(false);
            }
            catch (Win32Exception e) when (e.NativeErrorCode == PermissionDenied && !OperatingSystem.IsWindows())
            {
                var folder = Directory.CreateTempSubdirectory("mk-launcher-");
                try
                {
                    return await new HostProcess(HostProgram.CopyExecutable(program, folder.FullName)).ConnectAsync(program)
                        .ConfigureAwait(false);
                }
                finally
                {
                    folder.Delete(recursive: true);
                }
            }
        }
        catch (Exception e) when (e is Win32Exception or IOException or UnauthorizedAccessException)
        {
            throw new TestClusterException($"The host {program} could not be started: {e.Message}{HostProgram.Hint(program)}", e);
        }
    }

    /// <summary>Whether the host still runs, and the end of its output.</summary>
    public async Task<string> ExplainAsync()
    {
        // Its sockets close a moment before it has exited.
        var ended = Task.WhenAll(_process.WaitForExitAsync(), _reading);
        await ended.WaitAsync(ExitDelay).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var state = HasExited ? $"The host has exited with code {_process.ExitCode}." : $"The host is running as process {Id}.";
        return _output.Below(state);
    }

    public static async Task<HostProcess> KeepOrStartAsync(Task<HostProcess>? last)
    {
        if (last is { IsCompletedSuccessfully: true } && await last.ConfigureAwait(false) is { HasExited: false } running) return running;
        return await Task.Run(() => StartAsync(HostProgram.Find())).ConfigureAwait(false);
    }

    /// <summary>Waits for the first line of the host's output, which has its address.</summary>
    private async Task<HostProcess> ConnectAsync(string program)
    {
        using var timeout = new CancellationTokenSource(StartTimeout);
        using var giveUp = timeout.Token.Register(() => _greeting.TrySetResult(null));
        if (await _greeting.Task.ConfigureAwait(false) is { } access)
        {
            Control = ApiConnection.WithToken(new Uri(access.Text("address")), access.Text("token"), ExplainAsync);
            return this;
        }

        var reason = await ExplainAsync().ConfigureAwait(false);
        _process.Kill();
        _process.Dispose();
        throw new TestClusterException($"The host {program} did not start. {reason}{HostProgram.Hint(program)}");
    }

    private static JsonNode? Greeting(string line)
    {
        try
        {
            return Json.Parse(line) is var json && json.At("token") is not null ? json : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private async Task ReadOutputAsync()
    {
        await foreach (var line in _process.ReadAllLinesAsync().ConfigureAwait(false))
        {
            var greeting = line.StandardError || _greeting.Task.IsCompleted ? null : Greeting(line.Content);
            if (greeting is null)
                _output.Add(line.Content);
            else
                _greeting.TrySetResult(greeting);
        }

        _greeting.TrySetResult(null);
    }
}
