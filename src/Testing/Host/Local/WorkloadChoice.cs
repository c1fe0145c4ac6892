using MiniKube.Machinery.Api.Errors;
using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Api.Types.Core;
using MiniKube.Testing.Protocol;

namespace MiniKube.Testing.Host.Local;

/// <summary>Chooses the container that a program replaces. Each refusal is a 400 that lists the choices.</summary>
internal static class WorkloadChoice
{
    private const string DefaultContainer = "kubectl.kubernetes.io/default-container";
    private const int MaxChoices = 20;

    public static Workload Choose(IReadOnlyList<Workload> all, LocalRequest request)
    {
        var offered = all.Where(w => w.Kind != WorkloadKind.Pod || w.Template.ControllerRef is null);
        List<Workload> found =
        [
            .. (request.Workload is { } name ? Named(all, name) : offered)
                .Where(w => request.Namespace is null || w.Namespace == request.Namespace),
        ];
        if (found.Count == 0)
        {
            var place = request.Namespace is null ? "the cluster" : $"the namespace \"{request.Namespace}\"";
            throw ApiErrors.BadRequest($"{place} has no {request.Workload ?? "Deployment, StatefulSet, DaemonSet or Pod"}"
                + (offered.Any() ? $"; choose one of:{List(offered)}" : "; apply the manifest of the program first"));
        }

        var program = NameOf(request.Program);
        return Only(found, w => w.Containers.Any(c => c.Name == request.Container))
            ?? Only(found, w => w.Name == program || w.Containers.Any(c => Runs(c, program)))
            ?? Only(found, w => w.Containers.Any(c => ImageOf(c) == program))
            ?? Only(found, w => request.Workload is not null && w.Namespace == "default")
            ?? Only(found, _ => true)
            ?? throw ApiErrors.BadRequest($"the program could replace several workloads; choose one of:{List(found)}");
    }

    public static Container ContainerOf(Workload workload, LocalRequest request)
    {
        var (all, program) = (workload.Containers, NameOf(request.Program));
        var choices = $"choose one of: {string.Join(", ", all.Select(c => c.Name))}";
        if (request.Container is { } name)
            return Only(all, c => c.Name == name) ?? throw ApiErrors.BadRequest($"{workload} has no container \"{name}\"; {choices}");
        return Only(all, c => c.Name == workload.Template.Annotations.GetValueOrDefault(DefaultContainer))
            ?? Only(all, c => c.Name == "manager")
            ?? Only(all, c => Runs(c, program))
            ?? Only(all, c => ImageOf(c) == program)
            ?? Only(all, _ => true)
            ?? throw ApiErrors.BadRequest($"{workload} has several containers; {choices}");
    }

    private static IEnumerable<Workload> Named(IReadOnlyList<Workload> all, string text) => text.Split('/') switch
    {
        [{ Length: > 0 } name] => all.Where(w => w.Name == name),
        [var type, { Length: > 0 } name] when WorkloadKind.All.FirstOrDefault(k => k.IsCalled(type)) is { } kind =>
            all.Where(w => w.Kind == kind && w.Name == name),
        _ => throw ApiErrors.BadRequest($"\"{text}\" must be deployment/NAME, statefulset/NAME, daemonset/NAME or pod/NAME"),
    };

    private static bool Runs(Container container, string program) =>
        container.Name == program || (container.Command is [var command, ..] && NameOf(command) == program);

    private static string? ImageOf(Container container) => container.Image?.Split('/')[^1].Split(':', '@')[0];

    private static string NameOf(string? program) => Path.GetFileNameWithoutExtension(program ?? "");

    private static T? Only<T>(IEnumerable<T> all, Func<T, bool> matches)
        where T : class => all.Where(matches).Take(2).ToList() is [var only] ? only : null;

    private static string List(IEnumerable<Workload> workloads) =>
        string.Concat(workloads.Take(MaxChoices + 1).Select((w, i) => $"\n  {(i < MaxChoices ? w.Arguments : "...")}"));
}
