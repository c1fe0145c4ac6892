using MiniKube.Machinery.Api.Meta;
using MiniKube.Machinery.Cluster.Model;
using MiniKube.Machinery.Cluster.Observation;
using MiniKube.Machinery.Cluster.Status;

namespace MiniKube.Cli.Mk.Doctor;

/// <summary>Examines the cluster again and again, for <c>mk watch</c> and the console.</summary>
/// <param name="isPaused">Whether the harms are withheld at the moment, because they would give a mystery away.</param>
internal sealed class HarmWatch(LocalCluster cluster, Func<bool> isPaused, TimeProvider time)
{
    /// <summary>The pause is this many times as long as an examination without harms, which keeps a large cluster's cost low.</summary>
    private const int PauseFactor = 10;

    private static readonly TimeSpan MinPause = TimeSpan.FromSeconds(5), MaxPause = TimeSpan.FromMinutes(1);

    private volatile List<Problem> _harms = [];

    public IReadOnlyList<Problem> Latest => _harms;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var began = time.GetTimestamp();
            _harms = isPaused() ? [] : await ExamineAsync(cancellationToken);

            // While there are harms, the time goes into waiting for what fails, and their end should be seen soon.
            var pause = time.GetElapsedTime(began) * (_harms.Count > 0 ? 1 : PauseFactor);
            await Task.Delay(TimeSpan.FromTicks(Math.Clamp(pause.Ticks, MinPause.Ticks, MaxPause.Ticks)), time, cancellationToken);
        }
    }

    /// <summary>Leaves out what a view shows by itself, and sooner: the processes and machines that are down, and the nodes' conditions.
    /// </summary>
    internal static List<Problem> HarmsOf(Facts facts)
    {
        var hasProcessProblems = Problems.Find(facts.Processes).Count > 0;
        var strained = (facts.Objects?.Nodes ?? []).Where(node => NodeStrain.Of(node).Count > 0).Select(node => node.Name).ToHashSet();
        return
        [
            .. from result in Examination.Of(facts)
               from same in ((CheckResult[])[result]).Roots().Where(root => !IsInView(root)).GroupBy(Subject)
               from harm in same.Index()
               orderby harm.Item.Part
               select new Problem(Capitalize(harm.Item.Title), harm.Item.Why, Works: "", Repair: "")
               {
                   Id = $"{result.Check.Alert} {same.Key} {harm.Index}",
                   IsOutage = true,
                   RepairElsewhere = harm.Item.Fix,
                   Paths = harm.Item.Paths,
               },
        ];

        bool IsInView(Finding harm) => harm.Part switch
        {
            Part.Start or Part.ControlPlane or Part.Machine or Part.Agent or Part.Process or Part.NodeProcess or Part.ProcessHealth
                or Part.Api => hasProcessProblems,
            Part.NodeObject => facts.Machines.Count > 0,
            Part.Node => harm.Places.All(strained.Contains),
            _ => false,
        };
    }

    /// <summary>What fails on this machine, such as its disk, must not end the watching.</summary>
    private async Task<List<Problem>> ExamineAsync(CancellationToken cancellationToken)
    {
        try
        {
            return HarmsOf(await FactsReader.ReadHarmsAsync(cluster, TimeSpan.Zero, time, cancellationToken));
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            return [new Problem("The cluster cannot be examined", Advice.Quote(e.Message), "", "") { Id = "examination", IsOutage = true }];
        }
    }

    /// <summary>The title without its reason and its list of names, which change while a harm lasts.</summary>
    private static string Subject(Finding harm) => harm.Title.Split([": ", " ("], StringSplitOptions.None)[0];

    /// <summary>A title that begins with the name of a machine or a process keeps its spelling.</summary>
    private static string Capitalize(string title) =>
        title.Split(' ')[0].All(char.IsAsciiLetter) ? char.ToUpperInvariant(title[0]) + title[1..] : title;
}
