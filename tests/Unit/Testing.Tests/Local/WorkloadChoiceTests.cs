using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Selectors;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Host.Local;

namespace MiniKube.Testing.Tests.Local;

public sealed class WorkloadChoiceTests
{
    private static readonly Workload[] All =
    [
        Of(WorkloadKind.Deployment, "system", "operator", new Container { Name = "main", Command = ["/scaler"] }),
        Of(WorkloadKind.Deployment, "system", "hooks", new Container { Name = "main", Image = "example.com:5000/admission:1" }),
        Of(WorkloadKind.StatefulSet, "data", "operator", new Container { Name = "db" }),
    ];

    [Theory]
    [InlineData(null, null, "bin/scaler", "deployment/operator -n system")]
    [InlineData(null, null, "admission.exe", "deployment/hooks -n system")]
    [InlineData(null, "data", "go", "statefulset/operator -n data")]
    [InlineData("sts/operator", null, "bin/scaler", "statefulset/operator -n data")]
    [InlineData("Deployments.apps/operator", null, "go", "deployment/operator -n system")]
    [InlineData("hooks", null, "go", "deployment/hooks -n system")]
    public void A_workload_is_chosen_by_its_name_or_that_of_the_program(string? name, string? ns, string program, string expected) =>
        Assert.Equal(expected, WorkloadChoice.Choose(All, new(name, ns, Program: program)).Arguments);

    [Theory]
    [InlineData(null, "system", "several workloads; choose one of:\n  deployment/hooks -n system\n  deployment/operator -n system")]
    [InlineData("deploy/hooks", "data", "the namespace \"data\" has no deploy/hooks; choose one of:\n  statefulset/operator -n data")]
    [InlineData("job/hooks", null, "\"job/hooks\" must be deployment/NAME")]
    public void A_refusal_lists_the_choices(string? name, string? ns, string expected) => Assert.Contains(expected,
        Assert.Throws<StatusException>(() => WorkloadChoice.Choose([All[2], All[1], All[0]], new(name, ns, Program: "go"))).Message,
        StringComparison.Ordinal);

    [Theory]
    [InlineData("proxy manager app", "app", "proxy", "app")]
    [InlineData("proxy manager app", null, "proxy", "proxy")]
    [InlineData("proxy manager app", null, "", "manager")]
    [InlineData("proxy app", null, "", "app")]
    [InlineData("proxy", null, "", "proxy")]
    public void A_container_is_chosen(string names, string? asked, string annotation, string expected)
    {
        var workload = Of(WorkloadKind.Deployment, "a", "b", [.. names.Split(' ').Select(name => new Container { Name = name })]);
        Dictionary<string, string> annotations = new(StringComparer.Ordinal) { ["kubectl.kubernetes.io/default-container"] = annotation };
        workload = workload with { Template = workload.Template with { Metadata = new() { Annotations = annotations } } };

        Assert.Equal(expected, WorkloadChoice.ContainerOf(workload, new(Container: asked, Program: "bin/app")).Name);
    }

    [Theory]
    [InlineData(null, "daemonset/b has several containers; choose one of: x, y")]
    [InlineData("z", "daemonset/b has no container \"z\"; choose one of: x, y")]
    public void A_container_is_not_guessed(string? asked, string expected)
    {
        var workload = Of(WorkloadKind.DaemonSet, "a", "b", new Container { Name = "x" }, new Container { Name = "y" });

        Assert.Equal(expected, Assert.Throws<StatusException>(() => WorkloadChoice.ContainerOf(workload, new(Container: asked))).Message);
    }

    private static Workload Of(WorkloadKind kind, string ns, string name, params Container[] containers) => new(kind, name,
        new Pod { Metadata = new() { Namespace = ns }, Spec = new() { Containers = containers } }, Selector.Everything, WantsPods: true);
}
