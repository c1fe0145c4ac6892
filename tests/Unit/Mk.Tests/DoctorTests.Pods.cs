using MiniKube.Cli.Mk.Doctor;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;

namespace MiniKube.Mk.Tests;

public sealed partial class DoctorTests
{
    [Theory]
    [InlineData("Running", "CrashLoopBackOff", 0, "CrashLoopBackOff", "kubectl logs a -n kube-system --all-containers")]
    [InlineData("Pending", "ImagePullBackOff", 0, "ImagePullBackOff", "kubectl describe pod a -n kube-system")]
    [InlineData("Pending", "ContainerCreating", 3, "Pending for more than 2 minutes", "kubectl describe pod a -n kube-system")]
    [InlineData("Pending", null, 3, "Pending for more than 2 minutes", "kubectl describe pod a -n kube-system")]
    public void Failing_pods_are_an_error(string phase, string? waiting, int minutes, string reason, string fix)
    {
        var finding = Assert.Single(Find(WithPod(phase, waiting, minutes)));
        Assert.Equal((Severity.Error, $"pods are not running ({reason}): kube-system/a", fix),
            (finding.Severity, finding.Title, finding.Fix));
    }

    [Theory]
    [InlineData("Pending", "ContainerCreating", 1)]
    [InlineData("Pending", "PodInitializing", 1)]
    [InlineData("Running", null, 60)]
    [InlineData("Failed", "ImagePullBackOff", 60)]
    public void Pods_that_start_run_or_have_ended_are_not_reported(string phase, string? waiting, int minutes) =>
        Assert.Empty(Find(WithPod(phase, waiting, minutes)));

    private static Facts WithPod(string phase, string? waiting, int minutes)
    {
        var pod = new Pod
        {
            Metadata = new ObjectMeta { Name = "a", Namespace = "kube-system", CreationTimestamp = new(Now.AddMinutes(-minutes)) },
            Status = new PodStatus
            {
                Phase = phase,
                ContainerStatuses = waiting is null ? null : [new() { Name = "c", State = new() { Waiting = new() { Reason = waiting } } }],
            },
        };
        return Healthy with { Api = new ApiFacts { Pods = [pod] } };
    }
}
