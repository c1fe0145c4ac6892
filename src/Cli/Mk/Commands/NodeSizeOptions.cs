using System.CommandLine;
using System.Globalization;
using MiniKube.Machinery.Api.Quantities;
using MiniKube.Machinery.Cluster;

namespace MiniKube.Cli.Mk.Commands;

/// <summary>The capacity that each node of <c>mk up</c> reports.</summary>
internal sealed class NodeSizeOptions
{
    private const string OfMachine = "machine";

    /// <summary>The static pods and add-ons of a node of the control plane request more than one.</summary>
    private const int MinDefaultCpus = 2;

    private readonly Option<string?> _cpu = Size("--node-cpu", "CPUs of each node, such as 4");
    private readonly Option<string?> _memory = Size("--node-memory", "memory of each node, such as 8Gi");

    public IEnumerable<Option> All => [_cpu, _memory];

    /// <exception cref="CommandException">A value is not a quantity, or too small for the add-ons.</exception>
    public ClusterSpec Apply(ParseResult result, ClusterSpec spec, bool isNew)
    {
        return spec with
        {
            NodeCpu = Read(_cpu, MachineCpus, "500m", "100k") ?? spec.NodeCpu,
            NodeMemory = Read(_memory, MachineMemory, "512Mi", "1Pi") ?? spec.NodeMemory,
        };

        string? Read(Option<string?> option, Func<string> measure, string least, string most) => result.GetValue(option) switch
        {
            null when !isNew => null,
            null or OfMachine => measure(),
            var text when Quantity.TryParse(text, out var size) && size >= Quantity.Parse(least) && size <= Quantity.Parse(most) => text,
            var text =>
                throw new CommandException($"{option.Name} must be a quantity from {least} to {most}, or {OfMachine}, not \"{text}\""),
        };
    }

    private static string MachineCpus() => Math.Max(MinDefaultCpus, Environment.ProcessorCount).ToString(CultureInfo.InvariantCulture);

    internal static string MachineMemory() => File.ReadLines("/proc/meminfo")
        .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).First(words => words[0] == "MemTotal:")[1] + "Ki";

    private static Option<string?> Size(string name, string description) =>
        new(name) { Description = $"{description}, or `{OfMachine}` for this machine's (default)", HelpName = "QUANTITY" };
}
