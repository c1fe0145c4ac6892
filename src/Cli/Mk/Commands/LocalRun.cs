using System.Runtime.InteropServices;
using MiniKube.Machinery.Cluster;
using MiniKube.Testing;
using MiniKube.Testing.Local;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>Runs the program of <c>mk local</c> in the foreground.</summary>
internal static class LocalRun
{
    private static readonly TimeSpan GracePeriod = TimeSpan.FromSeconds(30), SlowStart = TimeSpan.FromSeconds(15);

    /// <summary>Standard output belongs to the program.</summary>
    public static void Say(string text) => Console.Error.WriteLine($"mk: {text}");

    public static async Task<int> RunAsync(LocalPod pod, LocalProgram program, CancellationToken cancellationToken)
    {
        Describe(pod, program);
        pod.SendAnswerOutputTo(Console.Error.WriteLine);
        using var kill = new CancellationTokenSource();
        var interrupts = 0;
        using var interrupt = Forward(PosixSignal.SIGINT, StopSignal.Interrupt);
        using var terminate = Forward(PosixSignal.SIGTERM, StopSignal.Terminate);
        using var grace = cancellationToken.Register(() => kill.CancelAfter(GracePeriod));
        cancellationToken.ThrowIfCancellationRequested();
        return await pod.RunWithRestartsAsync(_ => { }, ended => ReportReadinessAsync(pod, ended), kill.Token);

        PosixSignalRegistration Forward(PosixSignal received, StopSignal sent) => PosixSignalRegistration.Create(received, context =>
        {
            context.Cancel = true;
            pod.Send(sent == StopSignal.Interrupt && Interlocked.Increment(ref interrupts) > 1 ? StopSignal.Kill : sent);
        });
    }

    private static void Describe(LocalPod pod, LocalProgram program)
    {
        var container = pod.Container;
        Say($"Replacing the container {container.Name} of {container.Workload} in {container.Namespace}");
        // The arguments are left out, because they can contain the values of Secrets.
        Say($"  program  {Installation.Quote(ProgramFile.Find(program))}");
        Say($"  user     {pod.User}");
        foreach (var mount in container.Mounts) Say($"  mount    {mount.Path}");
        var reached = program.Answers.Count > 0 ? "the API server and the answers" : "the API server";
        Say($"  network  {(pod.HasOwnNetwork ? $"its own, which reaches only {reached}" : "that of this machine")}");
        foreach (var answer in program.Answers) Say($"  answer   {answer.Target}");
        if (!pod.HasOwnNetwork && pod.HasOwnPaths) Say("  answer   none; calls to Services and pods need --answer");
        foreach (var port in Ports.All(container))
        {
            var use = container.WebhookPorts.Contains(port) ? " (webhooks)" : "";
            Say($"  port     {port}{use} leads to {(pod.HasOwnNetwork ? "the program" : $"localhost:{port}")}");
        }
    }

    private static async Task ReportReadinessAsync(LocalPod pod, CancellationToken cancellationToken)
    {
        await pod.SetReadyAsync(false, cancellationToken);
        var ready = pod.WaitUntilReadyAsync(cancellationToken);
        await ready.WaitAsync(SlowStart, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!ready.IsCompleted) Say($"The program is not ready yet: {pod.WhyNotReady}");
        await ready;
        await pod.SetReadyAsync(true, cancellationToken);
        Say("The program is ready. Press Ctrl+C to stop it.");
    }
}
